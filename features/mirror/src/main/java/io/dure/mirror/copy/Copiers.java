package io.dure.mirror.copy;

import io.dure.base.PartitionId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MirrorImage;
import io.dure.mirror.source.MirrorServices;
import io.dure.mirror.verify.Verifier;
import io.dure.rpc.CopyProgress;
import io.dure.rpc.MirrorRequest;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.peer.RequestHandlers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * Copies the mirrored partitions that this broker leads. Confined to the home event loop, as are
 * all classes of this package.
 */
public final class Copiers {
  private static final long TICK_MS = 200;

  /** Images are applied at most this often, because each visits all mirrored partitions. */
  private static final long APPLY_MS = 10;

  private final MirrorServices services;
  private final CopyContext context;
  private final Verifier verifier;
  private final Map<UUID, MirrorCopier> mirrors = new LinkedHashMap<>();
  private boolean applyScheduled;
  private boolean ticking;

  public Copiers(MirrorServices services) {
    this.services = services;
    this.context =
        new CopyContext(services, new FetchMemory(services.memory()), new StateSaver(services));
    this.verifier = new Verifier(services, mirror -> copierOf(mirror).rateLimit());
  }

  /** Applies the latest image shortly. */
  public void onImage() {
    if (!applyScheduled) {
      applyScheduled = true;
      services.home().schedule(APPLY_MS, this::apply);
    }
  }

  private void apply() {
    applyScheduled = false;
    ClusterImage image = services.cluster().image();
    for (UUID id : List.copyOf(mirrors.keySet())) {
      if (image.mirrors().mirror(id).isEmpty()) {
        Objects.requireNonNull(mirrors.remove(id)).close();
      }
    }
    image.mirrors().all().forEach(mirror -> copierOf(mirror).onImage(image, mirror));
    if (!ticking) {
      tick();
    }
  }

  private MirrorCopier copierOf(MirrorImage mirror) {
    return mirrors.computeIfAbsent(
        mirror.id(),
        id -> {
          scheduleCompactionCheck(id);
          return new MirrorCopier(context, mirror);
        });
  }

  private void scheduleCompactionCheck(UUID mirror) {
    services
        .home()
        .schedule(
            services.timing().slowSyncMs(),
            () -> {
              if (mirrors.containsKey(mirror)) {
                new CompactionCheck(services, mirror).run();
                scheduleCompactionCheck(mirror);
              }
            });
  }

  private void tick() {
    ticking = mirrors.values().stream().anyMatch(MirrorCopier::hasPartitions);
    if (ticking) {
      mirrors.values().forEach(MirrorCopier::onTick);
      services.home().schedule(TICK_MS, this::tick);
    }
  }

  /** Returns the progress of the mirror's read-only partitions that this broker leads. */
  public Map<PartitionId, CopyProgress> progress(UUID mirror) {
    return Optional.ofNullable(mirrors.get(mirror)).map(MirrorCopier::progress).orElse(Map.of());
  }

  public void registerWith(RequestHandlers handlers) {
    Loop home = services.home();
    handlers.register(
        MirrorRequest.DescribeCopies.class,
        (request, respond) ->
            home.execute(() ->
                respond.accept(
                    Optional.of(
                        new MirrorRequest.DescribeCopies.Response(progress(request.mirror()))))));
    handlers.register(
        MirrorRequest.Verify.class,
        (request, respond) ->
            home.execute(() -> verifier.verify(request, it -> respond.accept(Optional.of(it)))));
  }
}
