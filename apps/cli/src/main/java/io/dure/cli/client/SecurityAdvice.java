package io.dure.cli.client;

import static io.dure.text.ProgramName.DURE;

import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;

/** Hints for authentication and authorization failures. */
final class SecurityAdvice {
  private SecurityAdvice() {}

  /** Returns the hint for a failure, or empty if the failure is not related to security. */
  static Optional<String> of(Throwable failure, Supplier<RequiredAccess> access) {
    return switch (failure) {
      case SecurityDisabledException _ ->
          Optional.of(
              "No authorizer is configured, so all users have all permissions. To enable"
                  + " ACLs, start the brokers with"
                  + " authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"
                  + " and add yourself with super.users=User:NAME.");
      case ClusterAuthorizationException _ ->
          Optional.of(
              "This operation requires an administrator. Pass an administrator's client file"
                  + " with --command-config FILE.");
      case AuthorizationException _ -> Optional.of(access.get().advice());
      case SaslAuthenticationException _ ->
          Optional.of(
              "Check the user name and password in the --command-config file. An"
                  + " administrator can reset the password with "
                  + DURE
                  + " user password NAME.");
      case UnsupportedSaslMechanismException _ ->
          Optional.of(
              "Set sasl.mechanism in the --command-config file to one of the enabled mechanisms.");
      case IllegalSaslStateException _ ->
          Optional.of(
              "SASL is not enabled on this port. Connect to a SASL port, or set"
                  + " security.protocol to SSL or PLAINTEXT in the --command-config file.");
      default -> Optional.empty();
    };
  }
}
