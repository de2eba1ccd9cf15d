package io.dure.cli.local;

import static io.dure.base.ProgramName.DURE;

import io.dure.cli.terminal.CommandException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/**
 * {@code dure recover-metadata}, only listed here: the launcher runs the broker's program for it,
 * as it works on the data folder of a stopped broker.
 */
@Command(
    name = "recover-metadata",
    description = {
      "Go on when most voters of the metadata are lost for good",
      "(${sys:dure.command:-./dure} recover-metadata --help)."
    })
public final class RecoverMetadataCommand implements Callable<Integer> {
  @Override
  public Integer call() {
    throw new CommandException("this is run by the launcher: " + DURE + " recover-metadata");
  }
}
