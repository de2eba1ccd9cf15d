package io.dure.broker.request;

import io.dure.rpc.AdminRequest;

/**
 * The certificate authorities (CAs) of a secure cluster. Changes are applied on all nodes together.
 */
public interface CertificateAuthorities {
  /**
   * The implementation for a node that was not started with {@code --secure} and therefore has no
   * CAs.
   */
  CertificateAuthorities NONE =
      (_, _) -> {
        throw new AdminRejection(
            "There are no CAs to manage because this cluster was not created with --secure.");
      };

  /** An operation on the CAs. USE and DROP take the name of a CA. */
  enum Step {
    SHOW,
    ADD,
    USE,
    DROP
  }

  /**
   * Queries all nodes and executes a step on all of them. This call blocks.
   *
   * @param name the name of a CA; empty if the step does not require one
   * @throws AdminRejection if the step was not executed on all nodes
   */
  AdminRequest.Authorities execute(Step step, String name) throws AdminRejection;
}
