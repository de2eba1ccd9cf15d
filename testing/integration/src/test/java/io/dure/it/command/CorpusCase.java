package io.dure.it.command;

import io.dure.test.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A case file of the operator corpus. The README of the corpus describes the format. */
final class CorpusCase {
  /** Matches the ports used in Kafka's examples, with the preceding host name if present. */
  private static final Pattern PORT = Pattern.compile("(?:([\\w.-]+):)?\\b([1-4]?909\\d|9080)\\b");

  /** The lines of one container, preceded by the lines of {@code [all]}, and its files by path. */
  record Service(String name, List<String> lines, Map<String, StringBuilder> files) {
    /** Returns the arguments of all lines that start with the given keyword. */
    List<String> all(String word) {
      return lines.stream()
          .filter(line -> line.startsWith(word + " "))
          .map(line -> line.substring(word.length() + 1))
          .toList();
    }
  }

  private final List<Service> services = new ArrayList<>();
  private final Map<String, Integer> ports = new HashMap<>();

  CorpusCase(Path file) throws IOException {
    var shared = new Service("", new ArrayList<>(), new LinkedHashMap<>());
    Service service = shared;
    String path = "";
    for (String line : Files.readAllLines(file)) {
      if (line.startsWith("[container ")) {
        service =
            new Service(
                argument(line),
                new ArrayList<>(shared.lines()),
                new LinkedHashMap<>(shared.files()));
        services.add(service);
        path = "";
      } else if (line.startsWith("[file ")) {
        path = argument(line);
        service.files().put(path, new StringBuilder());
      } else if (!path.isEmpty()) {
        service.files().computeIfAbsent(path, _ -> new StringBuilder()).append(line).append('\n');
      } else if (!line.isBlank() && !line.startsWith("#") && !line.equals("[all]")) {
        if (!line.matches("[A-Z][A-Z_0-9-]+=.*|(volume|secret|command|expect) .*")) {
          throw new IllegalArgumentException(file + ": unknown line: " + line);
        }
        service.lines().add(line);
      }
    }
  }

  private static String argument(String header) {
    return header.substring(header.indexOf(' ') + 1, header.length() - 1);
  }

  List<Service> services() {
    return services;
  }

  /** Returns the loopback address that represents a container or the host machine. */
  String address(String host) {
    int index = services.stream().map(Service::name).toList().indexOf(host);
    return "127.0.0." + (index + 2);
  }

  /**
   * Replaces the standard ports with free ports. The containers share one network, so each has
   * separate replacements. If there are several containers, the ports of {@code localhost} belong
   * to the host machine.
   */
  String withFreePorts(Service reader, String text) {
    return PORT.matcher(text)
        .replaceAll(match -> {
          String host = match.group(1) == null ? "" : match.group(1);
          boolean named =
              services.stream().anyMatch(each -> each.name().equals(host))
                  || (host.equals("localhost") && services.size() > 1);
          String owner = named ? host : reader.name();
          int port = ports.computeIfAbsent(owner + ":" + match.group(2), _ -> FreePorts.next());
          return Matcher.quoteReplacement(host.isEmpty() ? "" : host + ":") + port;
        });
  }
}
