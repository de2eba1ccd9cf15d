package io.dure.test;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnpackedProgramsTest {
  @TempDir private Path directory;

  @Test
  void deletesOnlyRuntimesUnusedForAWeek() throws IOException {
    Path old = program("old", Duration.ofDays(8));
    Path used = program("used", Duration.ofDays(8));
    Path recent = program("recent", Duration.ofDays(6));
    var programs = new UnpackedPrograms(directory);
    programs.markUsed(used);

    programs.deleteUnused();

    assertFalse(Files.exists(old));
    assertTrue(Files.exists(used.resolve("bin/dure")));
    assertTrue(Files.exists(recent.resolve("bin/dure")));
  }

  private Path program(String name, Duration unused) throws IOException {
    Path program = directory.resolve(name);
    Files.createDirectories(program.resolve("bin"));
    Files.writeString(program.resolve("bin/dure"), "");
    Files.setLastModifiedTime(program, FileTime.from(Instant.now().minus(unused)));
    return program;
  }
}
