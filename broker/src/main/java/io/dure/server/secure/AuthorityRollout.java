package io.dure.server.secure;

import static io.dure.base.ProgramName.DURE;

import io.dure.base.NodeId;
import io.dure.broker.NodeClient;
import io.dure.broker.request.AdminRejection;
import io.dure.broker.request.CertificateAuthorities;
import io.dure.metadata.ClusterImage;
import io.dure.pki.Authorities;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.PeerRequest;
import io.dure.rpc.PeerRequest.Authorities.Rejected;
import io.dure.rpc.PeerRequest.Authorities.Response;
import io.dure.rpc.PeerRequest.Authorities.Trusted;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Has all nodes of a secure cluster change their certificate authorities together. Any node can do
 * it. It tells the others the private keys as well, as a new node gets them, too. Every node has to
 * take part in each step, so that no two are ever further than one step apart.
 */
public final class AuthorityRollout implements CertificateAuthorities {
  private static final long ANSWER_MS = 3_000;

  /** Wait for a step, which writes files and loads certificates. Below the command's timeout. */
  private static final long APPLY_MS = 4_500;

  /**
   * When a drop is sent, from the first attempt on. It closes the connections between nodes that
   * were opened with the CA's certificates, so a request or its response may be lost.
   */
  private static final List<Long> DROP_ATTEMPTS_MS = List.of(0L, 1_000L, 2_500L);

  private static final List<Long> ONCE = List.of(0L);

  private final NodeClient client;
  private final Supplier<ClusterImage> image;
  private final LongSupplier wallMs;

  public AuthorityRollout(NodeClient client, Supplier<ClusterImage> image, LongSupplier wallMs) {
    this.client = client;
    this.image = image;
    this.wallMs = wallMs;
  }

  /**
   * What the nodes have answered.
   *
   * @param missing why a node is not among them
   */
  private record Told(SortedMap<Integer, Authorities> nodes, SortedMap<Integer, String> missing) {}

  @Override
  public synchronized AdminRequest.Authorities take(Step step, String name) throws AdminRejection {
    try {
      Told told = ask(Optional.empty(), ONCE, ANSWER_MS);
      if (step == Step.SHOW) {
        return shown(told);
      }
      if (!told.missing().isEmpty()) {
        throw new AdminRejection("nothing was changed: " + reasons(told));
      }
      Authorities next =
          switch (step) {
            case ADD -> AuthorityChange.add(told.nodes(), Instant.ofEpochMilli(wallMs.getAsLong()));
            case USE -> AuthorityChange.use(told.nodes(), name);
            case DROP, SHOW -> AuthorityChange.drop(told.nodes(), name);
          };
      Told after =
          ask(
              Optional.of(next.keyPem() + next.certificatePem()),
              step == Step.DROP ? DROP_ATTEMPTS_MS : ONCE,
              APPLY_MS);
      if (!after.missing().isEmpty()) {
        throw new AdminRejection(
            "not all nodes have taken this step, so repeat it: " + reasons(after));
      }
      return shown(after);
    } catch (AuthorityChange.Refused e) {
      throw new AdminRejection(String.valueOf(e.getMessage()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot make a certificate authority", e);
    }
  }

  /**
   * Asks all nodes at once.
   *
   * @param authorities to take, as PEM text; empty to change nothing
   * @param attemptsMs when the request is sent to a node that has not responded yet
   */
  private Told ask(Optional<String> authorities, List<Long> attemptsMs, long timeoutMs) {
    var request = new PeerRequest.Authorities(authorities);
    var answers = new ConcurrentHashMap<NodeId, Optional<Response>>();
    List<Thread> threads =
        image.get().brokers().stream()
            .map(broker ->
                Thread.ofVirtual()
                    .start(() ->
                        answers.put(
                            broker.node(), answer(broker.node(), request, attemptsMs, timeoutMs))))
            .toList();
    for (Thread each : threads) {
      try {
        each.join();
      } catch (InterruptedException e) {
        throw new IllegalStateException("interrupted while nodes were asked", e);
      }
    }
    var told = new Told(new TreeMap<>(), new TreeMap<>());
    answers.forEach((node, answer) -> {
      switch (answer.orElse(new Rejected(""))) {
        case Rejected(String reason) -> told.missing().put(node.value(), reason);
        case Trusted(String pem) -> {
          try {
            told.nodes().put(node.value(), Authorities.read(pem));
          } catch (GeneralSecurityException e) {
            told.missing().put(node.value(), "it has authorities that this node cannot read");
          }
        }
      }
    });
    return told;
  }

  private Optional<Response> answer(
      NodeId node, PeerRequest.Authorities request, List<Long> attemptsMs, long timeoutMs) {
    var first = new CompletableFuture<Optional<Response>>();
    for (long atMs : attemptsMs) {
      // Earlier attempts stay open: the node may only be slow.
      CompletableFuture.delayedExecutor(atMs, TimeUnit.MILLISECONDS, Thread::startVirtualThread)
          .execute(() -> {
            if (!first.isDone()) {
              Optional<Response> response = client.request(node, request, timeoutMs - atMs);
              if (response.isPresent() || atMs == attemptsMs.getLast()) {
                first.complete(response);
              }
            }
          });
    }
    return first.completeOnTimeout(Optional.empty(), timeoutMs, TimeUnit.MILLISECONDS).join();
  }

  private static String reasons(Told told) {
    return told.missing().entrySet().stream()
        .map(node ->
            node.getValue().isEmpty()
                ? ("node %d does not answer, or is of an earlier release; start it, or take it out of the cluster with "
                        + DURE
                        + " broker decommission %d")
                    .formatted(node.getKey(), node.getKey())
                : "node %d says that %s".formatted(node.getKey(), node.getValue()))
        .collect(Collectors.joining("; "));
  }

  private static AdminRequest.Authorities shown(Told told) throws GeneralSecurityException {
    var names = new TreeMap<Integer, List<String>>();
    told.nodes()
        .forEach(
            (node, has) -> names.put(node, has.trusted().stream().map(Object::toString).toList()));
    told.missing().keySet().forEach(node -> names.put(node, List.of()));
    var certificates = new StringBuilder();
    for (var each :
        told.nodes().values().stream().flatMap(has -> has.trusted().stream()).distinct().toList()) {
      certificates.append(each.certificatePem());
    }
    return new AdminRequest.Authorities(names, certificates.toString());
  }
}
