package io.dure.cli.local;

import static io.dure.text.ProgramName.DURE;

import io.dure.cli.terminal.CommandException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/**
 * A placeholder that lists {@code dure recover-metadata} in the help. The launcher runs the
 * broker's main class for this command because it operates on the data directory of a stopped
 * broker.
 */
@Command(
    name = "recover-metadata",
    description = {
      "Recover after the permanent loss of the metadata quorum.",
      "For its options, run ${sys:dure.command:-./dure} recover-metadata --help."
    })
public final class RecoverMetadataCommand implements Callable<Integer> {
  @Override
  public Integer call() {
    throw new CommandException(
        "this command must be run with the launcher: " + DURE + " recover-metadata");
  }
}
