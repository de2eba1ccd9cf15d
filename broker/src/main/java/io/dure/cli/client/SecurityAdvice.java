package io.dure.cli.client;

import static io.dure.base.ProgramName.DURE;

import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;

/** What to do when brokers refuse a login or a request. */
final class SecurityAdvice {
  private SecurityAdvice() {}

  /** Empty if the failure has nothing to do with logins and rights. */
  static Optional<String> of(Throwable failure, Supplier<RequiredAccess> access) {
    return switch (failure) {
      case SecurityDisabledException _ ->
          Optional.of(
              "These brokers keep no access lists, so every user may do everything. To change that,"
                  + " start them with"
                  + " authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"
                  + " and super.users=User:NAME for yourself.");
      case ClusterAuthorizationException _ ->
          Optional.of(
              "An administrator may do that: name the client file of one with --command-config"
                  + " FILE.");
      case AuthorizationException _ -> Optional.of(access.get().advice());
      case SaslAuthenticationException _ ->
          Optional.of(
              "Name and password are in the file of --command-config. An administrator sets a new"
                  + " password with "
                  + DURE
                  + " user password NAME.");
      case UnsupportedSaslMechanismException _ ->
          Optional.of("Set sasl.mechanism in the file of --command-config to one of those.");
      case IllegalSaslStateException _ ->
          Optional.of(
              "This port takes no logins. Connect to one that does, or set security.protocol in the"
                  + " file of --command-config to SSL or PLAINTEXT.");
      default -> Optional.empty();
    };
  }
}
