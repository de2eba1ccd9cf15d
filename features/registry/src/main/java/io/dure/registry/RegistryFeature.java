package io.dure.registry;

import static io.dure.broker.operation.Permission.cluster;
import static io.dure.broker.operation.Permission.topic;
import static io.dure.security.AclOperation.ALTER;
import static io.dure.security.AclOperation.ALTER_CONFIGS;
import static io.dure.security.AclOperation.DELETE;
import static io.dure.security.AclOperation.DESCRIBE;
import static io.dure.security.AclOperation.WRITE;

import io.dure.broker.ApiHandlers;
import io.dure.broker.BrokerFeature;
import io.dure.broker.BrokerServices;
import io.dure.broker.operation.Operations;
import io.dure.broker.operation.Permission;
import io.dure.broker.request.Denial;
import io.dure.broker.request.RequestContext;
import io.dure.broker.security.Authorization;
import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.RegistryTopic;
import io.dure.metadata.SchemaOrigin;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicOwner;
import io.dure.registry.core.Requests;
import io.dure.registry.validation.RegistryChecks;
import io.dure.rpc.PeerRequest.CallRegistry;
import io.dure.rpc.RegistryQuery;
import io.dure.rpc.RegistryRequest;
import io.dure.rpc.RegistryResponse;
import io.dure.rpc.RegistryResponse.Failure;
import io.dure.rpc.RegistryStatus;
import io.dure.runtime.peer.RequestHandlers;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The schema registry as a part of the broker. Every broker accepts its requests. */
public final class RegistryFeature implements BrokerFeature {
  private final BrokerServices broker;
  private final Authorization authorization;
  private final RegistryHost host;
  private final RegistryCall.Parts parts;
  private final RegistryChecks checks;

  public RegistryFeature(BrokerServices broker, ApiHandlers handlers) {
    this.broker = broker;
    authorization = handlers.authorization();
    host = new RegistryHost(broker);
    parts = new RegistryCall.Parts(broker, host, new TopicCreator(broker), new ReadPermits());
    checks = new RegistryChecks(broker.cluster(), this::read, broker.blocking());
    handlers.recordChecks().install(checks);
  }

  /** Returns whether {@code _schemas} is an ordinary topic, such as that of another registry. */
  private static boolean isBlocked(ClusterImage image) {
    return image
        .topic(RegistryTopic.NAME)
        .filter(it -> TopicOwner.of(image, it.id()) == TopicOwner.NONE)
        .isPresent();
  }

  /** Reads the registry for this broker itself. A blocked one has no subjects. */
  private void read(RegistryQuery query, Consumer<RegistryResponse> done) {
    if (query instanceof RegistryQuery.ListSchemas && isBlocked(broker.cluster().image())) {
      done.accept(new RegistryResponse.Page(List.of(), Optional.empty()));
      return;
    }
    var context = RequestContext.ofNode((short) 0, broker.home());
    var call = new RegistryCall(parts, new RegistryRequest.ReadRegistry(query), context, done);
    broker.home().execute(call::start);
  }

  @Override
  public void onImage() {
    checks.onImage();
  }

  @Override
  public void register(Operations table, RequestHandlers peers) {
    broker.partitions().listen(RegistryTopic.NAME, host);
    peers.register(CallRegistry.class, this::handleForwarded);
    table.read(RegistryRequest.ReadRegistry.class, topic(DESCRIBE), this::handle);
    change(
        table,
        RegistryRequest.RegisterSchema.class,
        topic(WRITE)
            .or(cluster(ALTER).when("to import"))
            .and(topic(DESCRIBE).when("of a reference")));
    change(
        table,
        RegistryRequest.DeleteSchemas.class,
        topic(DELETE).or(cluster(ALTER).when("if permanent")));
    change(
        table,
        RegistryRequest.AlterRegistryConfig.class,
        topic(ALTER_CONFIGS).or(cluster(ALTER).when("if global")));
    change(
        table,
        RegistryRequest.AlterRegistryMode.class,
        topic(ALTER_CONFIGS).or(cluster(ALTER).when("if global, or IMPORT")));
  }

  private <Q extends RegistryRequest<RegistryResponse>> void change(
      Operations table, Class<Q> type, Permission permission) {
    table.<RegistryResponse, Q>change(
        type,
        permission,
        (request, result, _) -> result.flatMap(it -> RegistryAccess.entry(request, it)),
        this::handle);
  }

  @Override
  public void start() {}

  /** Returns the state of the registry if this broker has loaded it. Called on any thread. */
  public Optional<RegistryStatus> status() {
    return host.status().map(RegistryCore.Summary::status);
  }

  /**
   * Like {@link #status}, with the problems for {@code doctor}. May examine every topic.
   *
   * @param hasListener whether the broker serves the HTTP API
   */
  public Optional<RegistryStatus> examine(boolean hasListener) {
    ClusterImage image = broker.cluster().image();
    if (hasListener && isBlocked(image)) {
      return Optional.of(RegistryStatus.BLOCKED);
    }
    return host.status()
        .map(it ->
            it.hasCommonIds() ? it.status().withForeignTopics(foreignTopics(image)) : it.status());
  }

  private static List<String> foreignTopics(ClusterImage image) {
    return image.topics().stream()
        .filter(it -> SchemaOrigin.foreign(image, it).isPresent())
        .map(TopicImage::name)
        .toList();
  }

  private void handle(
      RegistryRequest<?> request,
      RequestContext context,
      Consumer<RegistryResponse> done,
      Consumer<Denial> rejected) {
    Optional<RegistryResponse.Failure> invalid = Requests.failure(request);
    if (invalid.isPresent()) {
      done.accept(invalid.get());
      return;
    }
    var access = new RegistryAccess(context.access(), broker.cluster().image().acls());
    Optional<Denial> denial = access.denial(request);
    if (denial.isPresent()) {
      rejected.accept(denial.get());
      return;
    }
    Consumer<RegistryResponse> respond =
        response ->
            access.denial(request, response).ifPresentOrElse(rejected, () -> done.accept(response));
    switch (request) {
      case RegistryRequest.RegisterSchema it when Requests.importedId(it).isEmpty() ->
          checks.checkVersion(
              it.subject(),
              it.schema(),
              problem ->
                  context
                      .loop()
                      .run(() -> {
                        if (problem.isPresent()) {
                          done.accept(new Failure(Failure.INCOMPATIBLE, problem.get()));
                        } else {
                          new RegistryCall(parts, request, context, respond).start();
                        }
                      }));
      case RegistryRequest.ReadRegistry(RegistryQuery.TestSchema it) ->
          new RegistryCall(
                  parts, request, context, response -> addRule(it, response, context, respond))
              .start();
      default -> new RegistryCall(parts, request, context, respond).start();
    }
  }

  /** Adds to a verdict that the schema would break its topic's rule. */
  private void addRule(
      RegistryQuery.TestSchema test,
      RegistryResponse response,
      RequestContext context,
      Consumer<RegistryResponse> done) {
    if (!(response instanceof RegistryResponse.Verdict(List<String> problems))) {
      done.accept(response);
      return;
    }
    checks.checkVersion(
        test.subject(),
        test.schema(),
        problem ->
            context
                .loop()
                .run(() ->
                    done.accept(
                        new RegistryResponse.Verdict(
                            Stream.concat(problems.stream(), problem.stream()).toList()))));
  }

  private void handleForwarded(
      CallRegistry call, Consumer<Optional<CallRegistry.Response>> respond) {
    Optional<Access> access =
        call.user().isEmpty()
            ? Optional.of(Access.ALL)
            : call.user().flatMap(it -> authorization.ofAdmin(it.principal(), it.host()));
    access.ifPresentOrElse(
        it -> host.call(call, it, response -> respond.accept(Optional.of(response))),
        () -> respond.accept(Optional.of(RegistryHost.NOT_SERVED)));
  }
}
