package io.dure.cli.local;

import static io.dure.base.ProgramName.DURE;

import io.dure.cli.terminal.CommandException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** {@code dure start}, only listed here: the launcher runs the broker without this parser. */
@Command(
    name = "start",
    description = "Run one broker in this process (${sys:dure.command:-./dure} start --help).")
public final class StartCommand implements Callable<Integer> {
  @Override
  public Integer call() {
    throw new CommandException("a broker is started by the launcher: " + DURE + " start");
  }
}
