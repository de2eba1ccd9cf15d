package io.dure.broker.request;

import io.dure.rpc.AdminRequest.CreateJoinToken;
import io.dure.rpc.AdminRequest.ListJoinTokens;
import io.dure.rpc.AdminRequest.RevokeJoinToken;

/**
 * Creates, lists and revokes the join tokens of a secure cluster. The methods may block. The {@code
 * client} parameter is a principal and its address.
 */
public interface JoinTokens {
  CreateJoinToken.Response create(CreateJoinToken request, String client) throws AdminRejection;

  ListJoinTokens.Response list();

  RevokeJoinToken.Response revoke(RevokeJoinToken request, String client) throws AdminRejection;
}
