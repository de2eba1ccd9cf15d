package io.dure.mirror.coordinator;

import io.dure.broker.request.Cluster;
import io.dure.metadata.MirrorImage;
import io.dure.mirror.source.MirrorServices;
import io.dure.mirror.source.Source;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.SyncStatus;
import io.dure.runtime.peer.RequestHandlers;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/**
 * Runs the coordinators of all mirrors while this node is the active controller. Confined to the
 * home event loop.
 */
public final class MirrorCoordinators {
  private final MirrorServices services;
  private final Function<MirrorImage, Source> sources;
  private final Map<UUID, MirrorCoordinator> coordinators = new LinkedHashMap<>();
  private boolean checkScheduled;

  public MirrorCoordinators(MirrorServices services) {
    this(services, services.sources()::of);
  }

  MirrorCoordinators(MirrorServices services, Function<MirrorImage, Source> sources) {
    this.services = services;
    this.sources = sources;
  }

  public void onImage() {
    refresh();
    // A node can become the controller, or stop being it, without a new image.
    if (!checkScheduled && !services.cluster().image().mirrors().all().isEmpty()) {
      checkScheduled = true;
      services
          .home()
          .schedule(
              services.timing().switchMs(),
              () -> {
                checkScheduled = false;
                onImage();
              });
    }
  }

  private void refresh() {
    Cluster cluster = services.cluster();
    Collection<MirrorImage> mirrors =
        cluster.controller().equals(Optional.of(cluster.self()))
            ? cluster.image().mirrors().all()
            : List.of();
    Set<UUID> ended = new HashSet<>(coordinators.keySet());
    for (MirrorImage mirror : mirrors) {
      ended.remove(mirror.id());
      coordinators.computeIfAbsent(mirror.id(), _ -> start(mirror)).update(mirror);
    }
    ended.forEach(id -> Objects.requireNonNull(coordinators.remove(id)).close());
  }

  private MirrorCoordinator start(MirrorImage mirror) {
    var coordinator =
        new MirrorCoordinator(new Round.Context(services, sources, this::refresh), mirror);
    coordinator.start();
    return coordinator;
  }

  /** Returns the findings for a mirror, or empty if this node does not coordinate it. */
  public Optional<SyncStatus> status(UUID mirror) {
    refresh();
    return Optional.ofNullable(coordinators.get(mirror)).map(MirrorCoordinator::status);
  }

  public void registerWith(RequestHandlers handlers) {
    handlers.register(
        MirrorRequest.DescribeSync.class,
        (request, respond) ->
            services.home().execute(() -> respond.accept(status(request.mirror()))));
  }
}
