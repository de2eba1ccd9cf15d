/**
 * The certificate authority (CA) that a cluster started with {@code --secure} has for itself: its
 * certificates, the tokens that let further nodes in, and the files that hold them.
 *
 * <p>Start reading at {@link io.dure.pki.SecurityFolder}. Every node has the CA's key, so each can
 * renew its own certificate and let others in.
 */
@NullMarked
package io.dure.pki;

import org.jspecify.annotations.NullMarked;
