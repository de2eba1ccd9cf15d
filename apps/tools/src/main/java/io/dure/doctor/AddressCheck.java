package io.dure.doctor;

import io.dure.doctor.Finding.Code;
import io.dure.doctor.Finding.Severity;
import io.dure.doctor.Observations.Reachability;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Turns the result of a connection attempt to an advertised address into a finding. */
public final class AddressCheck {
  private AddressCheck() {}

  /**
   * @param fromOutside whether the attempt was made over a network instead of on a broker's machine
   */
  public static Optional<Finding> of(
      int broker, String address, Reachability reach, boolean fromOutside) {
    Map<String, String> facts =
        new HashMap<>(Map.of("broker", String.valueOf(broker), "address", address));
    Optional<Code> code =
        switch (reach) {
          case Reachability.NotTried _, Reachability.Reachable _ -> Optional.empty();
          case Reachability.Unresolved _ -> Optional.of(Code.ADDRESS_UNRESOLVED);
          case Reachability.Unreachable(String reason) -> {
            facts.put("why", reason);
            yield Optional.of(
                fromOutside && isLoopback(address) ? Code.ADDRESS_LOOPBACK : Code.ADDRESS_SILENT);
          }
          case Reachability.Unresponsive(String reason) -> {
            facts.put("why", reason);
            if (fromOutside && isLoopback(address)) {
              yield Optional.of(Code.ADDRESS_LOOPBACK);
            }
            // Equal to the finding for the same bootstrap address, so that it is printed once.
            facts.remove("broker");
            yield Optional.of(Code.METADATA_SILENT);
          }
          case Reachability.WrongServer(String description) -> {
            facts.put("who", description);
            yield Optional.of(Code.ADDRESS_OF_ANOTHER);
          }
        };
    return code.map(it -> new Finding(it, Severity.HIGH, facts));
  }

  private static boolean isLoopback(String address) {
    return address.startsWith("127.")
        || address.startsWith("localhost:")
        || address.startsWith("[::1]");
  }
}
