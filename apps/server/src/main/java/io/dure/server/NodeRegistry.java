package io.dure.server;

import io.dure.base.Endpoint;
import io.dure.broker.ApiHandlers;
import io.dure.broker.request.RequestContext.Origin;
import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.console.access.UserPermissions;
import io.dure.http.ConsoleSettings;
import io.dure.http.HttpListener;
import io.dure.http.RecordPosts;
import io.dure.http.login.ConsoleUser;
import io.dure.registry.http.RegistryGateway;
import io.dure.rpc.PeerRequest.UserKafka;
import io.dure.rpc.RegistryRequest;
import io.dure.rpc.RegistryResponse;
import io.dure.rpc.RegistryResponse.Failure;
import io.dure.server.console.ConsoleAccess;
import io.dure.wire.WireError;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Opens the HTTP listener of the schema registry, and passes its requests to this broker. */
final class NodeRegistry {
  /** Exceeds the timeouts of the registry's handlers. */
  private static final long TIMEOUT_MS = 30_000;

  private static final Failure TIMEOUT =
      new Failure(Failure.TIMEOUT, "the request timed out; its outcome is unknown");
  private static final Failure NOT_READY =
      new Failure(50301, "this broker has not reached its cluster yet; try again in a moment");

  private final ConsoleAccess access;
  private final Optional<Endpoint> address;
  private final Supplier<Optional<ApiHandlers>> handlers;
  private volatile Optional<RegistryGateway> gateway = Optional.empty();
  private volatile Optional<String> url = Optional.empty();
  private String status = "";

  /**
   * @param handlers empty until the node accepts requests
   */
  NodeRegistry(ConsoleAccess access, Supplier<Optional<ApiHandlers>> handlers)
      throws ConfigException {
    this.access = access;
    this.address = ConsoleAccess.registryAddress(access.config());
    this.handlers = handlers;
  }

  /** Starts the listener if it is enabled. */
  synchronized void open(String host, RecordPosts posts) throws ConfigException {
    if (address.isEmpty()) {
      return;
    }
    var settings =
        new ConsoleSettings(
            address.get(),
            0,
            ConsoleSettings.Write.ALWAYS,
            List.of(host),
            List.of(),
            access.tls(),
            access.login(handlers));
    try {
      gateway =
          Optional.of(
              new RegistryGateway(
                  settings,
                  user -> request -> send(user, request),
                  Optional.of(posts).filter(_ -> access.config().get(NodeKeys.REGISTRY_PRODUCE))));
    } catch (IOException e) {
      throw new ConfigException(
          "cannot start the schema registry on %s: %s; choose another address with --registry"
              .formatted(address.get(), e.getMessage()));
    }
    HttpListener listener = gateway.get().listener();
    InetAddress advertised = new InetSocketAddress(host, 0).getAddress();
    status = " registry=" + listener.url(host);
    if (!listener.isLoopback() || (advertised != null && advertised.isLoopbackAddress())) {
      url = Optional.of(listener.url(host));
    }
  }

  private RegistryResponse send(ConsoleUser user, RegistryRequest<RegistryResponse> request) {
    Optional<ApiHandlers> ready = handlers.get();
    if (ready.isEmpty()) {
      return NOT_READY;
    }
    var response = new CompletableFuture<RegistryResponse>();
    ready
        .get()
        .userRequests()
        .handle(
            Origin.REGISTRY,
            Optional.of(new UserKafka.User(user.kafkaPrincipal(), user.host())),
            request,
            response::complete,
            rejection -> response.complete(failure(user, rejection)));
    return response.completeOnTimeout(TIMEOUT, TIMEOUT_MS, TimeUnit.MILLISECONDS).join();
  }

  private static Failure failure(ConsoleUser user, UserKafka.Rejection rejection) {
    return switch (rejection) {
      case UserKafka.Denied it ->
          new Failure(
              Failure.FORBIDDEN,
              String.valueOf(
                  UserPermissions.denied(user, it.operation(), it.type(), it.name()).getMessage()));
      case UserKafka.Throttled it -> new Failure(42901, "the quota " + it.quota() + " is exceeded");
      case UserKafka.NotReady _ -> NOT_READY;
      case UserKafka.Failed it ->
          new Failure(
              WireError.of(it.errorCode()).name().endsWith("AUTHORIZATION_FAILED")
                  ? Failure.FORBIDDEN
                  : Failure.STORE_FAILED,
              it.message());
    };
  }

  /** Returns the URL for clients, unless only some of the broker's clients could reach it. */
  Optional<String> url() {
    return url;
  }

  /** Returns the part of the broker's ready line; empty if the listener is disabled. */
  String status() {
    return status;
  }

  /** Uses the current certificates for new connections. */
  synchronized void refreshCertificates() {
    gateway.ifPresent(it -> it.listener().refresh());
  }

  void close() {
    gateway.ifPresent(RegistryGateway::close);
  }
}
