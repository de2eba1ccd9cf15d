package io.dure.server.secure;

import io.dure.pki.Authorities;
import io.dure.rpc.PeerRequest;
import io.dure.rpc.PeerRequest.Authorities.Rejected;
import io.dure.rpc.PeerRequest.Authorities.Response;
import io.dure.rpc.PeerRequest.Authorities.Trusted;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.server.secure.NodeSecurity.CertificateUse;
import java.security.GeneralSecurityException;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles {@link PeerRequest.Authorities}.
 *
 * @param allowsPlaintext whether nodes may connect without TLS: then no private key is told
 * @param hosts the names and addresses by which this node is reached
 */
public record AuthorityRequests(
    NodeSecurity security,
    boolean allowsPlaintext,
    Supplier<? extends Collection<String>> hosts,
    CertificateUse certificates)
    implements RequestHandlers.Handler<PeerRequest.Authorities, Response> {
  private static final Logger log = LoggerFactory.getLogger(AuthorityRequests.class);

  @Override
  public void handle(PeerRequest.Authorities request, Consumer<Optional<Response>> respond) {
    Thread.ofVirtual().start(() -> respond.accept(Optional.of(response(request.replacement()))));
  }

  private Response response(Optional<String> replacement) {
    if (allowsPlaintext) {
      return new Rejected(
          "it also takes connections without TLS; start it without ssl.allow.plaintext");
    }
    try {
      Optional<String> rejection =
          replacement.isEmpty()
              ? Optional.empty()
              : security.take(Authorities.read(replacement.get()), hosts.get(), certificates);
      Authorities now = security.authorities();
      return rejection.isPresent()
          ? new Rejected(rejection.get())
          : new Trusted(now.keyPem() + now.certificatePem());
    } catch (GeneralSecurityException | RuntimeException e) {
      log.error("a request about certificate authorities failed", e);
      return new Rejected("it fails: " + e);
    }
  }
}
