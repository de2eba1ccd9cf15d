package io.dure.mirror.admin;

import io.dure.mirror.coordinator.MirrorCoordinators;
import io.dure.mirror.copy.Copiers;
import io.dure.mirror.source.MirrorServices;
import io.dure.rpc.MirrorAdminRequest.DescribeMirrors;
import io.dure.runtime.peer.RequestHandlers;
import java.util.Optional;

/** The components of mirrors on one broker. They do nothing while the cluster has no mirror. */
public record Mirrors(MirrorServices services, Copiers copiers, MirrorCoordinators coordinators) {
  public static Mirrors of(MirrorServices services) {
    return new Mirrors(services, new Copiers(services), new MirrorCoordinators(services));
  }

  /** Must be called at startup and after each change of the metadata, from any thread. */
  public void onImage() {
    if (services.cluster().image().mirrors().producerIds().isPresent()) {
      services
          .home()
          .execute(() -> {
            services.sources().retain(services.cluster().image().mirrors());
            copiers.onImage();
            coordinators.onImage();
          });
    }
  }

  /** Closes the connections to all sources, without waiting. Callable from any thread. */
  public void close() {
    services.home().execute(services.sources()::close);
  }

  /** Registers the handlers for the requests of other nodes and of the console. */
  public void registerWith(RequestHandlers handlers) {
    copiers.registerWith(handlers);
    coordinators.registerWith(handlers);
    handlers.register(
        DescribeMirrors.class,
        (request, respond) ->
            services
                .home()
                .execute(() ->
                    MirrorReports.collect(
                        services.cluster(),
                        request,
                        services.home(),
                        it -> respond.accept(Optional.of(it)))));
  }
}
