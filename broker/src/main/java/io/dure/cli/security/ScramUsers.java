package io.dure.cli.security;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.admin.UserScramCredentialsDescription;
import org.apache.kafka.common.errors.ResourceNotFoundException;

/** The users whose passwords a cluster keeps, for logins by SCRAM. */
final class ScramUsers {
  /** Twice what Kafka requires, and half of what it permits: a login takes some milliseconds. */
  private static final int ITERATIONS = 8_192;

  private static final List<ScramMechanism> MECHANISMS =
      List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512);

  private final Admin admin;

  ScramUsers(Admin admin) {
    this.admin = admin;
  }

  /** Returns each user with the names of the mechanisms for which there is a password. */
  Map<String, List<String>> all() throws ExecutionException, InterruptedException {
    Map<String, List<String>> users = new TreeMap<>();
    admin
        .describeUserScramCredentials()
        .all()
        .get()
        .forEach((name, user) -> users.put(name, mechanisms(user)));
    return users;
  }

  /** Empty if there is no such user. */
  Optional<List<String>> find(String name) throws ExecutionException, InterruptedException {
    try {
      return Optional.of(
          mechanisms(admin.describeUserScramCredentials(List.of(name)).description(name).get()));
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof ResourceNotFoundException) {
        return Optional.empty();
      }
      throw failure;
    }
  }

  private static List<String> mechanisms(UserScramCredentialsDescription user) {
    return user.credentialInfos().stream()
        .map(ScramCredentialInfo::mechanism)
        .sorted(Comparator.naturalOrder())
        .map(ScramMechanism::mechanismName)
        .toList();
  }

  void setPassword(String name, String password) throws ExecutionException, InterruptedException {
    for (ScramMechanism mechanism : MECHANISMS) {
      var info = new ScramCredentialInfo(mechanism, ITERATIONS);
      alter(new UserScramCredentialUpsertion(name, info, password));
    }
  }

  /**
   * @param mechanisms those for which the user has a password
   */
  void delete(String name, List<String> mechanisms)
      throws ExecutionException, InterruptedException {
    for (String mechanism : mechanisms) {
      alter(new UserScramCredentialDeletion(name, ScramMechanism.fromMechanismName(mechanism)));
    }
  }

  /** Kafka refuses a request that has a user twice, so there is one for each mechanism. */
  private void alter(UserScramCredentialAlteration change)
      throws ExecutionException, InterruptedException {
    admin.alterUserScramCredentials(List.of(change)).all().get();
  }
}
