package io.dure.console.node;

import io.dure.http.login.ConsoleUser;
import io.dure.operations.ClusterClient;
import java.util.Optional;

/** Provides the clients that send the console's requests. */
public interface UserClients {
  /**
   * @param user empty for the broker itself, whose results must be filtered for each user
   */
  ClusterClient clientOf(Optional<ConsoleUser> user);
}
