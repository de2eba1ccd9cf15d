package io.dure.net.login;

import io.dure.security.ScramMechanism;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFinalMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFirstMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ServerFirstMessage;

/**
 * The credential of one SCRAM exchange, which has the keys of whichever of two passwords the client
 * proves. Kafka's server asks for its one credential before the proof arrives, but reads the keys
 * afterwards, and then verifies the proof itself.
 */
final class ScramCandidates extends ScramCredential {
  private final ScramMechanism mechanism;
  private final Candidate previous;
  private Candidate chosen;

  /**
   * @param id see {@link io.dure.security.ScramCredential#id}; 0 unless the password is stored
   */
  record Candidate(ScramCredential keys, int id) {}

  /**
   * @param previous the current one again outside of a rotation, so that both take the same time
   */
  ScramCandidates(ScramMechanism mechanism, Candidate current, Candidate previous) {
    super(
        current.keys.salt(),
        current.keys.storedKey(),
        current.keys.serverKey(),
        current.keys.iterations());
    this.mechanism = mechanism;
    this.previous = previous;
    this.chosen = current;
  }

  /** Chooses the previous password if the client's final message proves it. */
  void choose(byte[] clientFirst, byte[] serverFirst, byte[] clientFinal) throws SaslException {
    var last = new ClientFinalMessage(clientFinal);
    byte[] key = previous.keys.storedKey();
    try {
      ScramFormatter formatter = UserPasswords.formatter(mechanism);
      byte[] signature =
          formatter.clientSignature(
              key, new ClientFirstMessage(clientFirst), new ServerFirstMessage(serverFirst), last);
      if (signature.length == last.proof().length
          && MessageDigest.isEqual(key, formatter.storedKey(signature, last.proof()))) {
        chosen = previous;
      }
    } catch (GeneralSecurityException e) {
      throw new SaslException("cannot verify the proof", e);
    }
  }

  int chosenId() {
    return chosen.id;
  }

  @Override
  public byte[] storedKey() {
    return chosen.keys.storedKey();
  }

  @Override
  public byte[] serverKey() {
    return chosen.keys.serverKey();
  }
}
