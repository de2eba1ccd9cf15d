package io.dure.server.bootstrap;

import io.dure.base.NodeId;
import io.dure.broker.NodeClient;
import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.config.file.SettingValues;
import io.dure.server.config.Config;
import io.dure.server.secure.AdminAccount;
import io.dure.wire.WireError;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Creates the SCRAM users that are configured to exist at startup. */
final class InitialUsers {
  private static final long TIMEOUT_MS = 5_000;

  private InitialUsers() {}

  /** Returns the passwords by user name. */
  static Map<String, String> read(Config config) throws ConfigException {
    var passwords = new LinkedHashMap<String, String>();
    for (String user :
        SettingValues.items(
            config.isGiven(NodeKeys.CREATE_USERS) ? config.get(NodeKeys.CREATE_USERS) : "")) {
      int colon = user.indexOf(':');
      if (colon < 1 || colon == user.length() - 1) {
        throw new ConfigException(
            NodeKeys.CREATE_USERS.key()
                + " is invalid: expected a comma-separated list of NAME:PASSWORD");
      }
      passwords.put(user.substring(0, colon), user.substring(colon + 1));
    }
    return passwords;
  }

  /** Returns whether the user has credentials, or empty if the cluster did not respond. Blocks. */
  private static Optional<Boolean> exists(NodeClient client, NodeId self, String user) {
    var request =
        new DescribeUserScramCredentialsRequestData()
            .setUsers(List.of(new UserName().setName(user)));
    Optional<DescribeUserScramCredentialsResponseData> response =
        client.send(self, ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, 0, request, TIMEOUT_MS);
    return response
        .filter(data -> data.errorCode() == WireError.NONE.code() && !data.results().isEmpty())
        .map(data -> !data.results().getFirst().credentialInfos().isEmpty());
  }

  /** Creates the user unless it exists, and returns the error if that fails. Blocks. */
  static Optional<String> create(NodeClient client, NodeId self, String user, String password) {
    Optional<Boolean> exists = exists(client, self, user);
    if (exists.isEmpty()) {
      return Optional.of("the request timed out");
    }
    return exists.get() ? Optional.empty() : AdminAccount.setPassword(client, self, user, password);
  }
}
