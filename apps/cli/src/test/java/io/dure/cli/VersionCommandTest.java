package io.dure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Repository;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

class VersionCommandTest {
  @Test
  void outputIsOneLineWhoseSecondWordIsTheVersionOfThePom() throws IOException {
    var out = new StringWriter();

    DureCommand.line("--version").setOut(new PrintWriter(out)).execute("--version");

    assertThat(out.toString()).matches("dure [0-9.]+ \\(commit unknown\\)\\R");
    assertThat(Files.readString(Repository.file("pom.xml")))
        .contains("\n  <version>" + out.toString().split(" ", -1)[1] + "-SNAPSHOT</version>");
  }
}
