/**
 * The built-in certificate authority (CA) of a cluster started with {@code --secure}: its
 * certificates, the tokens with which new nodes join, and the files that store them.
 *
 * <p>Start reading at {@link io.dure.pki.SecurityDirectory}. Every node has the CA's key, so each
 * can renew its own certificate and admit new nodes.
 */
@NullMarked
package io.dure.pki;

import org.jspecify.annotations.NullMarked;
