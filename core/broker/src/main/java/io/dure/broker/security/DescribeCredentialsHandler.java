package io.dure.broker.security;

import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.CredentialsImage;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamOwner;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import io.dure.wire.WireError;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;

/**
 * DescribeUserScramCredentials (API key 50): lists the users that have SCRAM credentials. Passwords
 * are never returned.
 */
public final class DescribeCredentialsHandler
    implements Handler<
        DescribeUserScramCredentialsRequestData, DescribeUserScramCredentialsResponseData> {
  private final Cluster cluster;

  public DescribeCredentialsHandler(Cluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public void handle(
      DescribeUserScramCredentialsRequestData request,
      RequestContext context,
      Reply<DescribeUserScramCredentialsResponseData> reply) {
    reply.send(described(requestedUsers(request), cluster.image().credentials()));
  }

  /** An owner must name one user, because a list of only its own would pass for a complete one. */
  static Optional<String> obstacle(
      TeamOwner owner, DescribeUserScramCredentialsRequestData request) {
    List<String> users = requestedUsers(request);
    return users.size() == 1
        ? owner.obstacleToGiveRole(Team.USER_TYPE + users.getFirst())
        : Optional.of("Listing users requires DESCRIBE on the cluster.");
  }

  private static List<String> requestedUsers(DescribeUserScramCredentialsRequestData request) {
    return request.users() == null
        ? List.of()
        : request.users().stream().map(UserName::name).toList();
  }

  /** Describes the requested users, or all users if the list is empty. */
  private static DescribeUserScramCredentialsResponseData described(
      List<String> requestedUsers, CredentialsImage credentials) {
    Map<String, Integer> times = new HashMap<>();
    requestedUsers.forEach(user -> times.merge(user, 1, Integer::sum));
    Set<String> users =
        new LinkedHashSet<>(requestedUsers.isEmpty() ? credentials.users() : requestedUsers);
    var response = new DescribeUserScramCredentialsResponseData();
    for (String user : users) {
      response
          .results()
          .add(
              times.getOrDefault(user, 1) > 1
                  ? rejected(
                      user,
                      WireError.DUPLICATE_RESOURCE,
                      "Cannot describe SCRAM credentials for the same user twice in a single"
                          + " request: "
                          + user)
                  : described(user, credentials.of(user)));
    }
    return response;
  }

  private static DescribeUserScramCredentialsResult described(
      String user, Map<ScramMechanism, ScramCredential> credentials) {
    if (credentials.isEmpty()) {
      return rejected(
          user,
          WireError.RESOURCE_NOT_FOUND,
          "Attempt to describe a user credential that does not exist: " + user);
    }
    var result = new DescribeUserScramCredentialsResult().setUser(user);
    new TreeMap<>(credentials)
        .forEach((mechanism, credential) ->
            result
                .credentialInfos()
                .add(
                    new CredentialInfo()
                        .setMechanism((byte) mechanism.code())
                        .setIterations(credential.iterations())));
    return result;
  }

  private static DescribeUserScramCredentialsResult rejected(
      String user, WireError error, String reason) {
    return new DescribeUserScramCredentialsResult()
        .setUser(user)
        .setErrorCode(error.code())
        .setErrorMessage(reason);
  }
}
