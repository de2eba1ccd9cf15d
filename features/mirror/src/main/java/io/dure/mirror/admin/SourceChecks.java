package io.dure.mirror.admin;

import io.dure.broker.request.Denial;
import io.dure.mirror.check.SourceCheck;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.MirrorServices;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorSource;
import io.dure.rpc.SourceReport;
import io.dure.wire.WireError;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Limits the number of connections that admin requests open to sources at the same time. Confined
 * to the home event loop.
 */
final class SourceChecks {
  static final int MAX_RUNNING = 4;

  /** Reads a source; see {@link SourceCheck#run}. */
  interface Checker {
    void run(MirrorSource source, MirrorOptions options, Consumer<SourceResult<SourceReport>> done);
  }

  private final Checker checker;
  private final BiConsumer<MirrorSource, Consumer<SourceResult<String>>> identifier;
  private int running;

  SourceChecks(
      Checker checker, BiConsumer<MirrorSource, Consumer<SourceResult<String>>> identifier) {
    this.checker = checker;
    this.identifier = identifier;
  }

  static SourceChecks of(MirrorServices services) {
    return new SourceChecks(
        (source, options, done) -> SourceCheck.run(services, source, options, done),
        (source, done) -> SourceCheck.identify(services, source, done));
  }

  void run(
      MirrorSource source,
      MirrorOptions options,
      Consumer<SourceReport> done,
      Consumer<Denial> rejected) {
    start(then -> checker.run(source, options, then), done, rejected);
  }

  /** Passes the source's cluster ID to {@code done}. */
  void identify(MirrorSource source, Consumer<String> done, Consumer<Denial> rejected) {
    start(then -> identifier.accept(source, then), done, rejected);
  }

  private <T> void start(
      Consumer<Consumer<SourceResult<T>>> check, Consumer<T> done, Consumer<Denial> rejected) {
    if (running == MAX_RUNNING) {
      rejected.accept(
          new Denial(
              WireError.THROTTLING_QUOTA_EXCEEDED,
              "This broker is already checking %d sources. Try again shortly."
                  .formatted(MAX_RUNNING)));
      return;
    }
    running++;
    check.accept(result -> {
      running--;
      result.handle(done, reason -> rejected.accept(new Denial(WireError.INVALID_REQUEST, reason)));
    });
  }
}
