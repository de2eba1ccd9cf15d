package io.dure.controller.mirror;

import io.dure.controller.state.TopicNames;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks the values that an operator supplies for a mirror. Each method returns the reason for a
 * rejection, which never contains a setting of the source.
 */
final class MirrorValidation {
  private static final int MAX_ACCEPTED_CHARS = 1_000;
  private static final int MAX_NAME_CHARS = 64;
  private static final int MAX_CLUSTER_ID_CHARS = 255;

  /** The source is written to the metadata log with every change of its mirror. */
  private static final int MAX_SOURCE_CHARS = 64 << 10;

  private MirrorValidation() {}

  static Optional<String> ofName(String name) {
    return name.length() > MAX_NAME_CHARS
            || name.startsWith("-")
            || TopicNames.validationError(name).isPresent()
        ? Optional.of(
            ("The name of the mirror is not valid. Use 1 to %d ASCII letters, digits, '.', '_' and"
                    + " '-', and do not start with '-'.")
                .formatted(MAX_NAME_CHARS))
        : Optional.empty();
  }

  static Optional<String> ofClusters(String clusterId, String sourceClusterId) {
    if (sourceClusterId.length() > MAX_CLUSTER_ID_CHARS) {
      return Optional.of(
          "The source reports a cluster ID of more than %d characters. Check its address."
              .formatted(MAX_CLUSTER_ID_CHARS));
    }
    return clusterId.equals(sourceClusterId)
        ? Optional.of("The source is this cluster. Specify the address of another cluster.")
        : Optional.empty();
  }

  static Optional<String> ofSource(MirrorSource source) {
    if (source.bootstrap().isBlank()) {
      return Optional.of("The address of the source is empty. Specify it as HOST:PORT.");
    }
    long chars = source.bootstrap().length();
    for (Map.Entry<String, String> setting : source.settings().entrySet()) {
      chars += (long) setting.getKey().length() + setting.getValue().length();
    }
    return chars > MAX_SOURCE_CHARS
        ? Optional.of(
            "The settings of the source exceed %d KiB. Remove the certificates that are not needed."
                .formatted(MAX_SOURCE_CHARS >> 10))
        : Optional.empty();
  }

  /** Checks the differences that a promotion accepts, each as {@code CODE} or {@code CODE:NAME}. */
  static Optional<String> ofAccepted(List<String> accepted) {
    if (accepted.size() > MirrorFinding.MAX_ENTRIES
        || accepted.stream().anyMatch(it -> it.length() > MAX_ACCEPTED_CHARS)) {
      return Optional.of(
          "Too many or too long names are accepted. Accept their code without a name.");
    }
    List<String> codes =
        Stream.of(MirrorFinding.Code.values())
            .filter(it -> it.kind() == MirrorFinding.Kind.DIFFERENCE)
            .map(Enum::name)
            .toList();
    return accepted.stream()
        .filter(it -> !codes.contains(it.split(":", 2)[0]))
        .findFirst()
        .map(it ->
            "'%s' cannot be accepted. A promotion can accept: %s."
                .formatted(it, String.join(", ", codes)));
  }
}
