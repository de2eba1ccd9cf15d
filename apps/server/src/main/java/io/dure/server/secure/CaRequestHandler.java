package io.dure.server.secure;

import io.dure.pki.TrustedCas;
import io.dure.rpc.PeerRequest;
import io.dure.rpc.PeerRequest.Authorities.Rejected;
import io.dure.rpc.PeerRequest.Authorities.Response;
import io.dure.rpc.PeerRequest.Authorities.Trusted;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.server.secure.NodeSecurity.CertificateReloader;
import io.dure.text.ErrorText;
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
 * @param allowsPlaintext whether nodes may connect without TLS, in which case no private key is
 *     sent
 * @param hosts the host names and addresses of this node
 */
public record CaRequestHandler(
    NodeSecurity security,
    boolean allowsPlaintext,
    Supplier<? extends Collection<String>> hosts,
    CertificateReloader certificates)
    implements RequestHandlers.Handler<PeerRequest.Authorities, Response> {
  private static final Logger log = LoggerFactory.getLogger(CaRequestHandler.class);

  @Override
  public void handle(PeerRequest.Authorities request, Consumer<Optional<Response>> respond) {
    Thread.ofVirtual().start(() -> respond.accept(Optional.of(response(request.replacement()))));
  }

  private Response response(Optional<String> replacement) {
    if (allowsPlaintext) {
      return new Rejected(
          "it also accepts connections without TLS; restart it without ssl.allow.plaintext");
    }
    try {
      Optional<String> rejection =
          replacement.isEmpty()
              ? Optional.empty()
              : security.install(TrustedCas.read(replacement.get()), hosts.get(), certificates);
      TrustedCas now = security.authorities();
      return rejection.isPresent()
          ? new Rejected(rejection.get())
          : new Trusted(now.keyPem() + now.certificatePem());
    } catch (GeneralSecurityException | RuntimeException e) {
      log.error("failed to handle a CA request", e);
      return new Rejected(ErrorText.of(e));
    }
  }
}
