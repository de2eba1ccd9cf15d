package io.dure.rpc;

import io.dure.codec.Id;
import io.dure.wire.AdminFrame;
import java.util.List;
import java.util.Optional;

/**
 * The admin requests for the schema registry, which every broker serves, with or without an HTTP
 * listener. Their IDs are 160 to 164. Each returns the response that it names, or a {@link
 * RegistryResponse.Failure}. A missing permission rejects the request, as for all admin requests.
 *
 * <p>An absent subject selects the global settings. The registry validates all names and numbers.
 */
public sealed interface RegistryRequest<R> extends AdminRequest<R> {
  /** The version number that selects the highest live version. */
  int LATEST = -1;

  /** Returns the topic whose ACLs apply to a subject. */
  static String topicOf(String subject) {
    for (String suffix : List.of("-key", "-value")) {
      if (subject.endsWith(suffix) && subject.length() > suffix.length()) {
        return subject.substring(0, subject.length() - suffix.length());
      }
    }
    return subject;
  }

  @Id(AdminFrame.READ_REGISTRY)
  record ReadRegistry(RegistryQuery query) implements RegistryRequest<RegistryResponse> {}

  /**
   * Returns {@link RegistryResponse.Registered}.
   *
   * @param id required in the mode IMPORT, and rejected in the others
   * @param version in the mode IMPORT, any unused number; otherwise it must be the next one
   */
  @Id(AdminFrame.REGISTER_SCHEMA)
  record RegisterSchema(
      String subject,
      RegistrySchema schema,
      boolean normalize,
      Optional<Integer> id,
      Optional<Integer> version)
      implements RegistryRequest<RegistryResponse> {
    public RegisterSchema(String subject, RegistrySchema schema) {
      this(subject, schema, false, Optional.empty(), Optional.empty());
    }
  }

  /**
   * Deletes a version or the whole subject. Returns the deleted versions as {@link
   * RegistryResponse.Numbers}.
   */
  @Id(162)
  record DeleteSchemas(String subject, Optional<Integer> version, boolean permanent)
      implements RegistryRequest<RegistryResponse> {}

  /**
   * Sets the values that are present, and returns them as {@link RegistryResponse.Config}. If both
   * are absent, it removes the settings, and returns the previous ones.
   */
  @Id(163)
  record AlterRegistryConfig(
      Optional<String> subject, Optional<String> compatibility, Optional<Boolean> normalize)
      implements RegistryRequest<RegistryResponse> {}

  /**
   * Sets the mode, and returns it as {@link RegistryResponse.Mode}. Without a mode, it removes the
   * setting, and returns the previous one.
   *
   * @param force allows IMPORT although the scope has schemas
   */
  @Id(164)
  record AlterRegistryMode(Optional<String> subject, Optional<String> mode, boolean force)
      implements RegistryRequest<RegistryResponse> {}
}
