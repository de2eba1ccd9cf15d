package io.dure.mirror.check;

import io.dure.broker.request.Ids;
import io.dure.mirror.coordinator.Preview;
import io.dure.mirror.link.SourceLogin;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.link.SourceSettings;
import io.dure.mirror.source.MirrorServices;
import io.dure.mirror.source.Source;
import io.dure.mirror.source.SourceMetadata;
import io.dure.mirror.source.SourceRequests;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorSource;
import io.dure.rpc.SourceReport;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Checks whether a cluster can be mirrored. It never changes the source. */
public final class SourceCheck {
  private static final int IDENTIFY_MS = 30_000;
  private static final int CHECK_MS = 50_000;

  /** The time before the limit after which no further partition is sampled. */
  private static final int RESERVE_MS = 10_000;

  private SourceCheck() {}

  /** Runs the check. Must be called on the home event loop, on which {@code done} runs. */
  public static void run(
      MirrorServices services,
      MirrorSource source,
      MirrorOptions options,
      Consumer<SourceResult<SourceReport>> done) {
    Optional<String> rejection = SourceSettings.rejection(source).or(options::rejection);
    if (rejection.isPresent()) {
      services.home().execute(() -> done.accept(new SourceResult.Failed<>(rejection.get())));
      return;
    }
    // Only a password login reveals the principal. Any user has the permissions of User:*.
    var login = SourceSettings.login(source).orElse(null);
    String principal = "User:" + (login instanceof SourceLogin.Password it ? it.user() : "*");
    long sampleUntilMs = services.cluster().nowMs() + CHECK_MS - RESERVE_MS;
    var visit = new Visit<>(services, source, CHECK_MS, done);
    visit.identify(identity ->
        visit.source.metadata(
            Optional.empty(),
            visit.then(metadata -> {
              var inspection =
                  Inspection.of(
                      services, visit.source, metadata, identity.version(), options, sampleUntilMs);
              var preview = new Preview(services, source, options, visit.source, metadata);
              var survey = new Survey(inspection, preview, principal);
              visit.atLimit = () -> new SourceResult.Ok<>(survey.report());
              survey.run().whenDone(_ -> visit.finish(visit.atLimit));
            })));
  }

  /** Validates the settings, connects, and returns the ID of a cluster that can be a source. */
  public static void identify(
      MirrorServices services, MirrorSource source, Consumer<SourceResult<String>> done) {
    Optional<String> rejection = SourceSettings.rejection(source);
    if (rejection.isPresent()) {
      services.home().execute(() -> done.accept(new SourceResult.Failed<>(rejection.get())));
      return;
    }
    var visit = new Visit<>(services, source, IDENTIFY_MS, done);
    visit.identify(identity -> visit.finish(() -> new SourceResult.Ok<>(identity.clusterId())));
  }

  private record SourceIdentity(String clusterId, String version) {}

  /** The use of a source for a limited time, after which its link is closed. */
  private static final class Visit<T> {
    private final MirrorServices services;
    private final Source source;
    private final Consumer<SourceResult<T>> done;
    private final Runnable cancelLimit;
    private Supplier<SourceResult<T>> atLimit =
        () ->
            new SourceResult.Failed<>(
                "The source did not respond in time. Check its address and its load.");
    private boolean finished;

    Visit(
        MirrorServices services,
        MirrorSource settings,
        int limitMs,
        Consumer<SourceResult<T>> done) {
      this.services = services;
      this.source = services.sources().open(settings);
      this.done = done;
      this.cancelLimit = services.home().scheduleTimeout(limitMs, () -> finish(atLimit));
    }

    void identify(Consumer<SourceIdentity> next) {
      source.metadata(
          Optional.of(Set.of()),
          then(metadata -> {
            Optional<String> own =
                services.cluster().image().clusterId().map(id -> Ids.wire(id).toString());
            if (own.equals(Optional.of(metadata.clusterId()))) {
              fail(
                  "The source has the same cluster ID as this cluster. Specify the address of another cluster.");
            } else {
              readVersion(metadata, next);
            }
          }));
    }

    /** Asks at the advertised addresses, which may be unreachable although the bootstrap is not. */
    private void readVersion(SourceMetadata metadata, Consumer<SourceIdentity> next) {
      new SourceRequests(source.link(), services.home(), services.timing().requestTimeoutMs())
          .askAny(
              List.copyOf(metadata.brokers().values()),
              SourceVersion.QUERY,
              result ->
                  result.handle(
                      version ->
                          version.ifPresentOrElse(
                              it -> next.accept(new SourceIdentity(metadata.clusterId(), it)),
                              () -> fail("The source is older than Kafka 2.8. Upgrade it first.")),
                      reason ->
                          fail(
                              "Cannot connect to the addresses that the source advertises: %s. Check advertised.listeners on the source."
                                  .formatted(reason))));
    }

    /** Returns a callback that continues with a value, unless the visit has ended. */
    <V> Consumer<SourceResult<V>> then(Consumer<V> next) {
      return result -> {
        if (!finished) {
          result.handle(next, reason -> fail("Cannot read the source: " + reason + "."));
        }
      };
    }

    private void fail(String message) {
      finish(() -> new SourceResult.Failed<>(message));
    }

    void finish(Supplier<SourceResult<T>> result) {
      if (!finished) {
        finished = true;
        cancelLimit.run();
        SourceResult<T> value = result.get();
        source.link().close();
        done.accept(value);
      }
    }
  }
}
