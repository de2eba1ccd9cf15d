package io.dure.cli.client;

import static io.dure.text.ProgramName.DURE;

import io.dure.cli.terminal.CommandException;
import io.dure.config.ConfigException;
import io.dure.config.file.SettingsFile;
import io.dure.config.file.UserFiles;
import io.dure.text.SimilarName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The current user's named client files, one of which may be the default. */
public final class Profiles {
  private static final String SUFFIX = ".properties";
  private static final String NAME = "\\w[\\w.-]{0,63}";
  private static final String DEFAULT_KEY = "profile";

  private final Path directory;
  private final Path defaultFile;

  public Profiles(Map<String, String> environment) {
    Path config = UserFiles.configDirectory(environment);
    directory = config.resolve("profiles");
    defaultFile = config.resolve("default" + SUFFIX);
  }

  /** Returns the sorted names of all profiles. */
  public List<String> names() {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> String.valueOf(file.getFileName()))
          .filter(name -> name.endsWith(SUFFIX))
          .map(name -> name.substring(0, name.length() - SUFFIX.length()))
          .filter(name -> name.matches(NAME))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new CommandException("cannot list the profiles: " + FailureText.message(e));
    }
  }

  /** Returns the file of a profile, which need not exist. */
  public Path file(String name) {
    if (!name.matches(NAME)) {
      throw new CommandException(
          "invalid profile name '%s'; use up to 64 letters, digits, dots, dashes and underscores"
              .formatted(name));
    }
    return directory.resolve(name + SUFFIX);
  }

  /** Returns the file of a profile, and fails if it does not exist. */
  public Path existingFile(String name) {
    Path file = file(name);
    if (!Files.exists(file)) {
      throw new CommandException(
          "no such profile: %s; %s profile list shows all profiles%s"
              .formatted(
                  name,
                  DURE,
                  SimilarName.of(name, names())
                      .map(it -> "\nDid you mean " + it + "?")
                      .orElse("")));
    }
    return file;
  }

  /** Returns the settings of a profile as written, without applying config providers. */
  public Map<String, String> settings(String name) {
    return read(existingFile(name));
  }

  public Optional<String> defaultName() {
    return Files.exists(defaultFile)
        ? Optional.ofNullable(read(defaultFile).get(DEFAULT_KEY))
        : Optional.empty();
  }

  public void setDefault(String name) throws IOException {
    existingFile(name);
    UserFiles.write(defaultFile, Map.of(DEFAULT_KEY, name));
  }

  public void clearDefault() throws IOException {
    Files.deleteIfExists(defaultFile);
  }

  public void delete(String name) throws IOException {
    Path file = existingFile(name);
    if (defaultName().equals(Optional.of(name))) {
      clearDefault();
    }
    Files.delete(file);
  }

  /** Reads a properties file without applying config providers. */
  public static Map<String, String> read(Path file) {
    try {
      return SettingsFile.read(file.toString());
    } catch (ConfigException e) {
      throw new CommandException("cannot read " + file + ": " + e.getMessage());
    }
  }
}
