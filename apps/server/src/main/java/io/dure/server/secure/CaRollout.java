package io.dure.server.secure;

import static io.dure.text.ProgramName.DURE;

import io.dure.base.NodeId;
import io.dure.broker.NodeClient;
import io.dure.broker.request.AdminRejection;
import io.dure.broker.request.CertificateAuthorities;
import io.dure.broker.request.Denial;
import io.dure.metadata.ClusterImage;
import io.dure.pki.TrustedCas;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.PeerRequest;
import io.dure.rpc.PeerRequest.Authorities.Rejected;
import io.dure.rpc.PeerRequest.Authorities.Response;
import io.dure.rpc.PeerRequest.Authorities.Trusted;
import io.dure.wire.WireError;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Coordinates a CA change across all nodes of a secure cluster. Any node can be the coordinator. It
 * also sends the private keys to the other nodes, just as a joining node receives them. Every node
 * must take part in each step, so that no two nodes are ever more than one step apart.
 */
public final class CaRollout implements CertificateAuthorities {
  private static final long QUERY_TIMEOUT_MS = 3_000;

  /**
   * The timeout for a step, which writes files and loads certificates. It is shorter than the
   * command's timeout.
   */
  private static final long APPLY_TIMEOUT_MS = 20_000;

  /**
   * The interval at which a drop is repeated. A drop closes the inter-node connections that were
   * opened with the CA's certificates, so requests and responses are lost until the nodes have
   * reconnected.
   */
  private static final long DROP_INTERVAL_MS = 1_000;

  private final NodeClient client;
  private final Supplier<ClusterImage> image;
  private final LongSupplier wallMs;

  public CaRollout(NodeClient client, Supplier<ClusterImage> image, LongSupplier wallMs) {
    this.client = client;
    this.image = image;
    this.wallMs = wallMs;
  }

  /**
   * The responses of the nodes.
   *
   * @param missing the reason for each node that did not return its CAs
   */
  private record Responses(
      SortedMap<Integer, TrustedCas> nodes, SortedMap<Integer, String> missing) {}

  @Override
  public AdminRequest.Authorities execute(Step step, String name) throws AdminRejection {
    try {
      return describe(step == Step.SHOW ? query() : change(step, name));
    } catch (CaRotation.Rejected e) {
      throw new AdminRejection(String.valueOf(e.getMessage()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot create a CA", e);
    }
  }

  private Responses query() {
    return requestAll(Optional.empty(), QUERY_TIMEOUT_MS, QUERY_TIMEOUT_MS);
  }

  /** Runs one step at a time. A query does not wait for it, because its timeout is shorter. */
  private synchronized Responses change(Step step, String name)
      throws AdminRejection, CaRotation.Rejected, GeneralSecurityException {
    Responses before = query();
    if (!before.missing().isEmpty()) {
      throw new AdminRejection("nothing was changed: " + reasons(before));
    }
    TrustedCas next =
        switch (step) {
          case ADD -> CaRotation.add(before.nodes(), Instant.ofEpochMilli(wallMs.getAsLong()));
          case USE -> CaRotation.use(before.nodes(), name);
          case DROP -> CaRotation.drop(before.nodes(), name);
          case SHOW -> throw new IllegalArgumentException("not a change: " + step);
        };
    Responses after =
        requestAll(
            Optional.of(next.keyPem() + next.certificatePem()),
            step == Step.DROP ? DROP_INTERVAL_MS : APPLY_TIMEOUT_MS,
            APPLY_TIMEOUT_MS);
    if (!after.missing().isEmpty()) {
      // A node may have applied the step although its response was lost.
      String text =
          ("not all brokers confirmed this step: %s. Then check with %s ca show, and repeat the"
                  + " step if a broker has missed it")
              .formatted(reasons(after), DURE);
      throw new AdminRejection(new Denial(WireError.INVALID_REQUEST, text, true));
    }
    return after;
  }

  /**
   * Sends the request to all nodes in parallel.
   *
   * @param authorities the CAs to install, as PEM text; empty to change nothing
   * @param intervalMs the interval at which the request is sent to a node that has not responded
   *     yet
   */
  private Responses requestAll(Optional<String> authorities, long intervalMs, long timeoutMs) {
    var request = new PeerRequest.Authorities(authorities);
    var answers = new ConcurrentHashMap<NodeId, Optional<Response>>();
    List<Thread> threads =
        image.get().brokers().stream()
            .map(broker ->
                Thread.ofVirtual()
                    .start(() ->
                        answers.put(
                            broker.node(),
                            firstResponse(
                                leftMs -> client.request(broker.node(), request, leftMs),
                                intervalMs,
                                timeoutMs))))
            .toList();
    for (Thread each : threads) {
      try {
        each.join();
      } catch (InterruptedException e) {
        throw new IllegalStateException(
            "interrupted while waiting for responses from the brokers", e);
      }
    }
    var responses = new Responses(new TreeMap<>(), new TreeMap<>());
    answers.forEach((node, response) -> {
      switch (response.orElse(new Rejected(""))) {
        case Rejected(String reason) -> responses.missing().put(node.value(), reason);
        case Trusted(String pem) -> {
          try {
            responses.nodes().put(node.value(), TrustedCas.read(pem));
          } catch (GeneralSecurityException e) {
            responses.missing().put(node.value(), "its CAs cannot be parsed");
          }
        }
      }
    });
    return responses;
  }

  /**
   * Starts an attempt in each interval, until one has a response or the timeout has elapsed.
   * Earlier attempts remain pending, because the node may just be slow.
   *
   * @param attempt sends the request, and waits for at most the given milliseconds
   */
  static <R> Optional<R> firstResponse(
      LongFunction<Optional<R>> attempt, long intervalMs, long timeoutMs) {
    var first = new CompletableFuture<Optional<R>>();
    for (long atMs = 0; atMs < timeoutMs; atMs += intervalMs) {
      long leftMs = timeoutMs - atMs;
      CompletableFuture.delayedExecutor(atMs, TimeUnit.MILLISECONDS, Thread::startVirtualThread)
          .execute(() -> {
            if (!first.isDone()) {
              Optional<R> response = attempt.apply(leftMs);
              if (response.isPresent() || leftMs <= intervalMs) {
                first.complete(response);
              }
            }
          });
    }
    return first.completeOnTimeout(Optional.empty(), timeoutMs, TimeUnit.MILLISECONDS).join();
  }

  private static String reasons(Responses responses) {
    return responses.missing().entrySet().stream()
        .map(node ->
            node.getValue().isEmpty()
                ? ("broker %d did not respond; start it, or remove it"
                        + " from the cluster with "
                        + DURE
                        + " broker decommission %d")
                    .formatted(node.getKey(), node.getKey())
                : "broker %d reported an error: %s".formatted(node.getKey(), node.getValue()))
        .collect(Collectors.joining("; "));
  }

  private static AdminRequest.Authorities describe(Responses responses)
      throws GeneralSecurityException {
    var names = new TreeMap<Integer, List<String>>();
    responses
        .nodes()
        .forEach(
            (node, has) -> names.put(node, has.trusted().stream().map(Object::toString).toList()));
    responses.missing().keySet().forEach(node -> names.put(node, List.of()));
    var certificates = new StringBuilder();
    for (var each :
        responses.nodes().values().stream()
            .flatMap(has -> has.trusted().stream())
            .distinct()
            .toList()) {
      certificates.append(each.certificatePem());
    }
    return new AdminRequest.Authorities(names, certificates.toString());
  }
}
