package io.dure.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.base.NodeId;
import io.dure.cli.client.DureAdmin;
import io.dure.cli.client.FailureText;
import io.dure.cli.terminal.CommandException;
import io.dure.rpc.CollectDiagnostics;
import io.dure.text.PrintableText;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.kafka.common.KafkaException;

/** The archive of {@code doctor --bundle}, with a directory for each broker. Not thread-safe. */
final class SupportBundle implements AutoCloseable {
  /** Settings and messages have URLs, in which these two parts may be credentials. */
  private static final Pattern URL_USER = Pattern.compile("(?<=://)[^\\s/\"]{1,2000}@");

  private static final Pattern URL_QUERY = Pattern.compile("(://[^\\s?\"]{1,2000}\\?)[^\\s\"]++");

  private final Path file;
  private final ZipOutputStream zip;
  private boolean isComplete;

  /** Creates the file, which only its owner can read. */
  SupportBundle(Path file) {
    this.file = file;
    try {
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      zip = new ZipOutputStream(Files.newOutputStream(file));
    } catch (FileAlreadyExistsException _) {
      throw new CommandException(file + " already exists; choose another name for --bundle");
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  /**
   * Adds the listed brokers and all others that they know, and returns each with the reason if it
   * is missing.
   *
   * @param routes the address through which each listed broker is asked; not empty
   */
  Map<Integer, Optional<String>> addBrokers(DureAdmin admin, Map<Integer, String> routes) {
    Map<Integer, Optional<String>> done = new TreeMap<>();
    var pending = new TreeMap<>(routes);
    for (var next = pending.pollFirstEntry(); next != null; next = pending.pollFirstEntry()) {
      int id = next.getKey();
      String address = next.getValue();
      String directory = "broker-" + id + "/";
      try {
        CollectDiagnostics.Response response =
            admin.callAt(address, new CollectDiagnostics(new NodeId(id)));
        add(directory + "process.txt", response.process());
        add(directory + "settings.txt", response.settings());
        add(directory + "metrics.txt", response.metrics());
        add(directory + "log.txt", response.log());
        add(directory + "threads.txt", response.threads());
        response.nodes().forEach(it -> pending.putIfAbsent(it, address));
        done.put(id, Optional.empty());
      } catch (IOException | KafkaException e) {
        String reason = PrintableText.escape(FailureText.message(e));
        add(directory + "MISSING.txt", reason + "\n");
        done.put(id, Optional.of(reason));
      }
      pending.keySet().removeAll(done.keySet());
    }
    return done;
  }

  /** Adds the result of the checkup as the last file. */
  void complete(String json) {
    add("doctor.json", json + "\n");
    try {
      zip.close();
    } catch (IOException e) {
      throw unwritable(e);
    }
    isComplete = true;
  }

  private void add(String name, String text) {
    String hidden = URL_USER.matcher(text).replaceAll("(hidden)@");
    try {
      zip.putNextEntry(new ZipEntry(name));
      zip.write(URL_QUERY.matcher(hidden).replaceAll("$1(hidden)").getBytes(UTF_8));
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  private CommandException unwritable(IOException failure) {
    return new CommandException("cannot write " + file + ": " + FailureText.message(failure));
  }

  /** Deletes an incomplete file. */
  @Override
  public void close() throws IOException {
    if (!isComplete) {
      Files.deleteIfExists(file);
      zip.close();
    }
  }
}
