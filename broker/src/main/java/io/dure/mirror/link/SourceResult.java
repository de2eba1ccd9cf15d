package io.dure.mirror.link;

import java.util.function.Consumer;
import java.util.function.Function;

/** The result of a request to a mirror's source cluster. */
public sealed interface SourceResult<T> {
  record Ok<T>(T value) implements SourceResult<T> {}

  /**
   * The request failed. It may succeed later.
   *
   * @param reason a description for operators, without credentials
   */
  record Failed<T>(String reason) implements SourceResult<T> {}

  default <U> SourceResult<U> map(Function<T, U> mapper) {
    return switch (this) {
      case Ok<T>(T value) -> new Ok<>(mapper.apply(value));
      case Failed<T>(String reason) -> new Failed<>(reason);
    };
  }

  default <U> SourceResult<U> flatMap(Function<T, SourceResult<U>> mapper) {
    return switch (this) {
      case Ok<T>(T value) -> mapper.apply(value);
      case Failed<T>(String reason) -> new Failed<>(reason);
    };
  }

  default void handle(Consumer<T> onValue, Consumer<String> onFailure) {
    switch (this) {
      case Ok<T>(T value) -> onValue.accept(value);
      case Failed<T>(String reason) -> onFailure.accept(reason);
    }
  }
}
