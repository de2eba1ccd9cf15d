package io.dure.mirror.admin;

import io.dure.model.MirrorOptions;
import io.dure.model.MirrorSource;
import io.dure.rpc.MirrorAdminRequest;
import io.dure.rpc.MirrorAdminRequest.AlterMirror;
import io.dure.rpc.MirrorAdminRequest.CancelPromotion;
import io.dure.rpc.MirrorAdminRequest.Changed;
import io.dure.rpc.MirrorAdminRequest.CreateMirror;
import io.dure.rpc.MirrorAdminRequest.DeleteMirror;
import io.dure.rpc.MirrorAdminRequest.RecoverMirror;
import io.dure.rpc.MirrorAdminRequest.SwitchMirror;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Describes the changes of mirrors for the audit log, without the settings of their sources. */
final class MirrorEntries {
  private MirrorEntries() {}

  /** Without a result, the entry has the request's patterns instead of the affected topics. */
  static String describe(MirrorAdminRequest<Changed> request, Optional<Changed> result) {
    Optional<List<String>> affected = result.map(Changed::topics);
    return switch (request) {
      case CreateMirror(String name, MirrorSource source, MirrorOptions options) ->
          "created mirror %s of %s for %s"
              .formatted(name, source.bootstrap(), options.selectionText());
      case AlterMirror it -> "altered mirror " + it.name() + ": " + String.join(", ", of(it));
      case RecoverMirror it -> {
        String action =
            switch (it.recovery()) {
              case RETRY -> "resumed";
              case SKIP_DELETED -> "skipped the deleted records of";
              case RECOPY -> "erased and began to recopy";
            };
        yield "%s %s of mirror %s"
            .formatted(action, topics(affected.orElse(it.topics())), it.name());
      }
      case DeleteMirror it when !it.eraseTopics() || affected.equals(Optional.of(List.of())) ->
          "deleted mirror " + it.name();
      case DeleteMirror it ->
          "deleted mirror " + it.name() + " and erased " + topics(affected.orElse(List.of()));
      case SwitchMirror it ->
          "started the %s of %smirror %s%s%s"
              .formatted(
                  it.failover() ? "failover" : "promotion",
                  it.topics().isEmpty() ? "" : topics(affected.orElse(it.topics())) + " of ",
                  it.name(),
                  it.allowActiveGroups() ? ", allowing active groups" : "",
                  it.accepted().isEmpty() ? "" : ", accepting " + String.join(", ", it.accepted()));
      case CancelPromotion it -> "canceled the promotion of mirror " + it.name();
    };
  }

  /** Returns one phrase for each value that the request replaces. */
  static List<String> of(AlterMirror request) {
    return Stream.of(
            request
                .source()
                .map(it -> "set the source to " + it.bootstrap() + " and replaced its settings"),
            request.bytesPerSecond().map(it -> "set the rate limit to " + it + " bytes/s"),
            request.paused().map(it -> it ? "paused" : "resumed"),
            request.options().map(it -> "selected " + it.selectionText()))
        .flatMap(Optional::stream)
        .toList();
  }

  private static String topics(List<String> names) {
    return names.isEmpty() ? "all topics" : "topics " + String.join(", ", names);
  }
}
