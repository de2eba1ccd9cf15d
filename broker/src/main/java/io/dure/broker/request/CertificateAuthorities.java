package io.dure.broker.request;

import io.dure.rpc.AdminRequest;

/** The certificate authorities of a secure cluster, which all its nodes change together. */
public interface CertificateAuthorities {
  /** For a node that was not started with {@code --secure}: it has none. */
  CertificateAuthorities NONE =
      (_, _) -> {
        throw new AdminRejection(
            "There are no authorities to change: this cluster was not made by --secure.");
      };

  /** What to do with the authorities; the last two take the name of one. */
  enum Step {
    SHOW,
    ADD,
    USE,
    DROP
  }

  /**
   * Asks all nodes, and has them take a step together. Blocks.
   *
   * @param name of an authority; empty if the step takes none
   * @throws AdminRejection if not all nodes have taken the step
   */
  AdminRequest.Authorities take(Step step, String name) throws AdminRejection;
}
