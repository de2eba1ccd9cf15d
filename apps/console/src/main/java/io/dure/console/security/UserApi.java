package io.dure.console.security;

import static io.dure.operations.ClusterClient.RESPONSE_TIMEOUT_MS;
import static io.dure.operations.ClusterClient.check;

import io.dure.admin.Grant;
import io.dure.client.ScramKeys;
import io.dure.console.access.UserPermissions;
import io.dure.http.Query;
import io.dure.http.Query.InvalidQueryException;
import io.dure.http.Response;
import io.dure.http.login.ConsoleUser;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.team.TeamChange;
import io.dure.operations.ClusterClient;
import io.dure.operations.NodeView;
import io.dure.rpc.TeamAdminRequest;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.SaslText;
import io.dure.security.ScramMechanism;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;

/**
 * Lists, creates and deletes the users whose passwords are stored in the cluster, with the rules of
 * {@code dure user}. No message or response contains a password.
 */
public record UserApi(NodeView nodeView, AclApi aclApi, UserPermissions permissions) {
  /** The longest name with which a user can log in to the console. */
  private static final int MAX_NAME_CHARS = 255;

  private static final int MAX_PASSWORD_CHARS = 1_024;

  public Response list(Query query) {
    ClusterImage image = nodeView.image();
    record Row(String name, int acls, List<String> mechanisms) {}
    return Listing.of(
        query,
        "users",
        image.credentials().users(),
        name -> name,
        name -> {
          var mechanisms = image.credentials().of(name).keySet().stream().sorted();
          return new Row(
              name, aclsOf(name, image).size(), mechanisms.map(ScramMechanism::saslName).toList());
        });
  }

  /** Creates a user. The ACLs are added first, so that a failed request can be repeated. */
  public Response create(Query query, ClusterClient client) {
    String name = newName(query.required("user"));
    String password = password(query);
    List<Acl> acls = AclParameters.ofNewUser(query, principal(name));
    if (exists(name)) {
      return Response.rejected(
          409, "user %s already exists; change its password or add ACLs instead".formatted(name));
    }
    if (!acls.isEmpty()) {
      AclApi.requireAuthorizer(nodeView);
      aclApi.create(client, acls);
    }
    setPassword(client, name, password);
    return Response.of(Map.of("created", name));
  }

  public Response changePassword(Query query, ClusterClient client) {
    String name = query.required("user");
    String password = password(query);
    if (!exists(name)) {
      return unknown(name);
    }
    setPassword(client, name, password);
    return Response.of(Map.of("changed", name));
  }

  /** Kafka rejects a request that changes a user twice, so each mechanism has its own request. */
  private void setPassword(ClusterClient client, String name, String password) {
    for (var credential : ScramKeys.upsertions(name, password)) {
      send(client, new AlterUserScramCredentialsRequestData().setUpsertions(List.of(credential)));
    }
  }

  private void send(ClusterClient client, AlterUserScramCredentialsRequestData request) {
    AlterUserScramCredentialsResponseData response =
        client.send(nodeView.self(), request, 0, RESPONSE_TIMEOUT_MS);
    response.results().forEach(it -> check(it.errorCode(), it.errorMessage(), ""));
  }

  /** Deletes a user's credentials, then its ACLs and, if that is permitted, its quotas. */
  public Response delete(Query query, ClusterClient client) {
    String name = query.required("user");
    if (!query.isConfirmed(name)) {
      throw new InvalidQueryException("type the name of the user to confirm the deletion");
    }
    if (permissions.user().principal().equals(principal(name))) {
      return Response.rejected(
          409,
          "cannot delete %s, because you are logged in as that user; log in as another user"
              .formatted(name));
    }
    ClusterImage image = nodeView.image();
    Set<ScramMechanism> mechanisms = image.credentials().of(name).keySet();
    List<Acl> acls = aclsOf(name, image);
    if (mechanisms.isEmpty() && acls.isEmpty()) {
      return unknown(name);
    }
    for (ScramMechanism each : mechanisms) {
      var deletion = new ScramCredentialDeletion().setName(name).setMechanism((byte) each.code());
      send(client, new AlterUserScramCredentialsRequestData().setDeletions(List.of(deletion)));
    }
    image
        .teams()
        .member(principal(name))
        .map(it ->
            new TeamAdminRequest.ChangeTeam(new TeamChange.RemoveMember(it.team(), it.principal())))
        .ifPresent(it -> client.send(it, RESPONSE_TIMEOUT_MS));
    if (!acls.isEmpty()) {
      aclApi.delete(client, acls);
    }
    if (permissions.showsOnCluster(AclOperation.ALTER_CONFIGS)) {
      new QuotaApi(nodeView).removeOfUser(name, client);
    }
    return Response.of(Map.of("deleted", name));
  }

  private List<Acl> aclsOf(String name, ClusterImage image) {
    return nodeView.security().authorizer().isPresent()
        ? AclApi.of(principal(name), image.acls())
        : List.of();
  }

  private boolean exists(String name) {
    return !nodeView.image().credentials().of(name).isEmpty();
  }

  private static String principal(String name) {
    return ConsoleUser.USER_TYPE + name;
  }

  private static String newName(String name) {
    if (name.isBlank() || name.length() > MAX_NAME_CHARS || !SaslText.isPortable(name)) {
      throw new InvalidQueryException(
          ("a user name must not be blank, exceed %d characters, or contain characters that"
                  + " clients encode inconsistently")
              .formatted(MAX_NAME_CHARS));
    }
    if (Set.of(Acl.EVERYONE, ConsoleUser.ANONYMOUS_PRINCIPAL).contains(principal(name))) {
      throw new InvalidQueryException(
          name
              + " is reserved: its permissions would apply to other users; choose a different name");
    }
    if (Grant.isPrincipal(name)) {
      throw new InvalidQueryException(
          "specify the user name without a principal type: "
              + name.substring(name.indexOf(':') + 1));
    }
    return name;
  }

  private static String password(Query query) {
    String password = query.required("password");
    if (password.length() > MAX_PASSWORD_CHARS || !SaslText.isPortable(password)) {
      throw new InvalidQueryException(
          ("the password exceeds %d characters or contains characters that clients encode"
                  + " inconsistently; choose a different password")
              .formatted(MAX_PASSWORD_CHARS));
    }
    return password;
  }

  private static Response unknown(String name) {
    return Response.rejected(404, "the cluster stores no password for user " + name);
  }
}
