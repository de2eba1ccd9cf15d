package io.dure.broker.security;

import static io.dure.security.AclOperation.DESCRIBE;

import io.dure.broker.forward.ControllerForwarder;
import io.dure.broker.operation.Operations;
import io.dure.broker.operation.Permission;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Denial;
import io.dure.broker.request.MetadataLag;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.CredentialsImage;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamOwner;
import io.dure.rpc.PasswordAdminRequest.ChangePassword;
import io.dure.rpc.PasswordAdminRequest.DescribePassword;
import io.dure.rpc.PeerRequest;
import io.dure.security.PreviousPassword;
import io.dure.security.ScramMechanism;
import io.dure.wire.WireError;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The admin requests that rotate a password. Stateless. */
record PasswordRequests(Cluster cluster) {
  void addTo(Operations table) {
    table
        .read(
            DescribePassword.class,
            Permission.cluster(DESCRIBE)
                .orOwner(DescribePassword.class, (owner, it) -> obstacle(owner, it.user())),
            (it, _, done, _) -> done.accept(describe(it.user())))
        .change(
            ChangePassword.class,
            Permission.ADMINISTRATOR.orOwner(
                ChangePassword.class, (owner, it) -> obstacle(owner, it.change().user())),
            (it, _, _) -> Optional.of(it.change().text()),
            this::change);
  }

  private static Optional<String> obstacle(TeamOwner owner, String user) {
    return owner.obstacleToSetPassword(Team.USER_TYPE + user);
  }

  private DescribePassword.Response describe(String user) {
    CredentialsImage credentials = cluster.image().credentials();
    Map<ScramMechanism, DescribePassword.Salt> salts = new EnumMap<>(ScramMechanism.class);
    credentials
        .of(user)
        .forEach(
            (key, it) -> salts.put(key, new DescribePassword.Salt(it.salt(), it.iterations())));
    return new DescribePassword.Response(
        salts,
        credentials
            .previous(user)
            .filter(it -> it.isValidAt(cluster.wallMs()))
            .map(PreviousPassword::expiresMs),
        salts.size() > 1 && !credentials.isLinked(user));
  }

  private void change(
      ChangePassword request,
      RequestContext context,
      Consumer<ChangePassword.Response> done,
      Consumer<Denial> rejected) {
    Consumer<Optional<PeerRequest.Outcome>> onOutcome =
        outcome -> {
          WireError error =
              outcome.map(it -> WireError.of(it.errorCode())).orElse(WireError.REQUEST_TIMED_OUT);
          if (error == WireError.NONE) {
            MetadataLag.await(
                cluster,
                context.loop(),
                image -> image.credentials().hasApplied(request.change()),
                () -> done.accept(new ChangePassword.Response()));
          } else {
            Optional<String> message = outcome.flatMap(PeerRequest.Outcome::message);
            rejected.accept(
                new Denial(error, message.orElse("Timed out waiting for the active controller.")));
          }
        };
    cluster
        .requests()
        .requestController(
            new PeerRequest.DecidePasswordChange(request.change()),
            cluster.nowMs() + ControllerForwarder.MIN_WAIT_MS,
            context.loop(),
            onOutcome);
  }
}
