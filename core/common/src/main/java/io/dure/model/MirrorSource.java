package io.dure.model;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The address of a mirror's source cluster and the means to authenticate to it.
 *
 * @param bootstrap a comma-separated list of {@code host:port} pairs
 * @param settings TLS and SASL settings with the names of Kafka's clients. Certificates and keys
 *     are in PEM format. The values are secrets, and must not appear in any response or log
 */
public record MirrorSource(String bootstrap, Map<String, String> settings) {
  public MirrorSource {
    settings = Collections.unmodifiableMap(new TreeMap<>(settings));
  }

  @Override
  public String toString() {
    return "MirrorSource[" + bootstrap + "]";
  }
}
