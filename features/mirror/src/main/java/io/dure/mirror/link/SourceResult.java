package io.dure.mirror.link;

import io.dure.base.StepException;
import java.util.function.Consumer;
import java.util.function.Function;

/** The result of a request to a mirror's source cluster. */
public sealed interface SourceResult<T> {
  record Ok<T>(T value) implements SourceResult<T> {}

  /**
   * The request failed. It may succeed later.
   *
   * @param reason a description for operators, without credentials
   * @param tooLarge whether the response exceeded {@link SourceLink#maxResponseBytes}
   */
  record Failed<T>(String reason, boolean tooLarge) implements SourceResult<T> {
    public Failed(String reason) {
      this(reason, false);
    }
  }

  default <U> SourceResult<U> map(Function<T, U> mapper) {
    return switch (this) {
      case Ok<T>(T value) -> new Ok<>(mapper.apply(value));
      case Failed<T>(String reason, boolean tooLarge) -> new Failed<>(reason, tooLarge);
    };
  }

  default <U> SourceResult<U> flatMap(Function<T, SourceResult<U>> mapper) {
    return switch (this) {
      case Ok<T>(T value) -> mapper.apply(value);
      case Failed<T>(String reason, boolean tooLarge) -> new Failed<>(reason, tooLarge);
    };
  }

  /** Returns the value, or throws a {@link StepException} with the reason. */
  default T orElseThrow() {
    return switch (this) {
      case Ok<T>(T value) -> value;
      case Failed<T>(String reason, _) -> throw new StepException(reason);
    };
  }

  default void handle(Consumer<T> onValue, Consumer<String> onFailure) {
    switch (this) {
      case Ok<T>(T value) -> onValue.accept(value);
      case Failed<T>(String reason, _) -> onFailure.accept(reason);
    }
  }
}
