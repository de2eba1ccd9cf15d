package io.dure.cli.local;

import static io.dure.text.ProgramName.DURE;

import io.dure.cli.terminal.CommandException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/**
 * A placeholder that lists {@code dure start} in the help. The launcher runs the broker without
 * this parser.
 */
@Command(
    name = "start",
    description =
        "Start a broker in the foreground. For its options, run ${sys:dure.command:-./dure} start --help.")
public final class StartCommand implements Callable<Integer> {
  @Override
  public Integer call() {
    throw new CommandException("this command must be run with the launcher: " + DURE + " start");
  }
}
