package io.dure.codec;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a field that was added after its record was released. A reader that does not know the tag
 * skips the field. If the field is absent, it is 0, false or empty. A tag is never reused.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Tag {
  int value();

  /**
   * Whether a record without the field is malformed. A field that was released as an {@code
   * Optional} may become required once every supported release sets it. Its encoding is unchanged.
   */
  boolean required() default false;
}
