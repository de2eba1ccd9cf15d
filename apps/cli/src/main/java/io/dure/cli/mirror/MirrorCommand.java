package io.dure.cli.mirror;

import io.dure.cli.client.DefaultTimeout;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorSource;
import io.dure.rpc.MirrorAdminRequest;
import io.dure.rpc.MirrorAdminRequest.AlterMirror;
import io.dure.rpc.MirrorAdminRequest.CreateMirror;
import io.dure.rpc.SourceReport;
import io.dure.text.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dure mirror}: copies another cluster with the same offsets, and switches to the copy. */
@Command(
    name = "mirror",
    mixinStandardHelpOptions = true,
    description = "Copy topics from Kafka or Dure with the same offsets, and switch to the copy.",
    subcommands = {
      MirrorCheckCommand.class,
      MirrorCommand.Create.class,
      MirrorStatusCommand.class,
      MirrorVerifyCommand.class,
      MirrorPromoteCommand.class,
      MirrorFailoverCommand.class,
      MirrorCommand.Pause.class,
      MirrorResumeCommand.class,
      MirrorCommand.Alter.class,
      MirrorDeleteCommand.class
    },
    synopsisSubcommandLabel = "COMMAND")
public final class MirrorCommand {
  private MirrorCommand() {}

  @Command(
      name = "create",
      defaultValueProvider = DefaultTimeout.OfRequest.class,
      mixinStandardHelpOptions = true,
      description =
          "Start copying topics, settings, group offsets and ACLs from another cluster. The copied"
              + " topics are read-only until they are promoted. Fails if mirror check has a blocking finding.")
  static final class Create implements Callable<Integer> {
    @Mixin MirrorTarget target = new MirrorTarget();
    @Mixin SourceOptions source = new SourceOptions();
    @Mixin SelectionOptions selection = new SelectionOptions();
    @Mixin RateOption rate = new RateOption();

    @Option(names = "--skip-check", description = "Create the mirror without checking the source.")
    boolean skipCheck;

    @Override
    public Integer call() throws Exception {
      MirrorSource from = source.read(target.cluster, Optional.empty());
      long limit = rate.bytesPerSecond.orElse(MirrorOptions.DEFAULT_BYTES_PER_SECOND);
      MirrorOptions options = selection.applyTo(MirrorOptions.DEFAULTS.withRate(limit));
      AdminCalls admin = target.connect();
      if (!skipCheck) {
        requireNoBlockers(admin.call(new MirrorAdminRequest.CheckSource(from, options)));
      }
      target.print(
          admin.call(new CreateMirror(target.name, from, options)),
          "created mirror %s from %s, limited to %s/s per broker\nTo watch it: %s"
              .formatted(
                  target.name,
                  from.bootstrap(),
                  Bytes.text(limit),
                  target.command("status --watch")));
      return 0;
    }

    private static void requireNoBlockers(SourceReport report) {
      var blocking = report.findings().stream().filter(SourceReport.Finding::blocking).toList();
      blocking.forEach(it -> MirrorCheckCommand.show(it, TerminalOutput.standardError()));
      if (!blocking.isEmpty()) {
        throw new CommandException(
            "the mirror was not created; correct these findings, or add --skip-check to start copying and correct them before the promotion");
      }
    }
  }

  @Command(
      name = "pause",
      defaultValueProvider = DefaultTimeout.OfRequest.class,
      mixinStandardHelpOptions = true,
      description = "Stop copying until the mirror is resumed. Its topics remain read-only.")
  static final class Pause implements Callable<Integer> {
    @Mixin MirrorTarget target = new MirrorTarget();

    @Override
    public Integer call() throws Exception {
      target.print(
          target.connect().call(setPaused(target.name, true)),
          "paused mirror %s\nThe source's retention and compaction continue. To resume: %s"
              .formatted(target.name, target.command("resume")));
      return 0;
    }
  }

  static AlterMirror setPaused(String name, boolean paused) {
    return new AlterMirror(
        name, Optional.empty(), Optional.empty(), Optional.of(paused), Optional.empty());
  }

  @Command(
      name = "alter",
      defaultValueProvider = DefaultTimeout.OfRequest.class,
      mixinStandardHelpOptions = true,
      description =
          "Change a mirror's options; those that are not given keep their values. The source must"
              + " remain the same cluster. The address and the credentials are replaced together, so a secured"
              + " source always needs --source-config.")
  static final class Alter implements Callable<Integer> {
    @Mixin MirrorTarget target = new MirrorTarget();
    @Mixin SourceOptions source = new SourceOptions();
    @Mixin RateOption rate = new RateOption();
    @Mixin SelectionOptions selection = new SelectionOptions();

    @Override
    public Integer call() throws Exception {
      if (!source.isGiven() && rate.bytesPerSecond.isEmpty() && !selection.isGiven()) {
        throw new CommandException(
            "specify an option to change, such as --from, --rate-limit or --topics");
      }
      AdminCalls admin = target.connect();
      Optional<MirrorOptions> options =
          selection.isGiven()
              ? Optional.of(selection.applyTo(admin.describe(target.name).options()))
              : Optional.empty();
      Optional<MirrorSource> from =
          source.isGiven()
              ? Optional.of(
                  source.read(target.cluster, Optional.of(admin.describe(target.name).bootstrap())))
              : Optional.empty();
      List<String> changes = new ArrayList<>();
      from.ifPresent(it ->
          changes.add(
              "now copies from %s (%s)"
                  .formatted(
                      it.bootstrap(),
                      it.settings().getOrDefault(SourceConfig.PROTOCOL, "PLAINTEXT"))));
      rate.bytesPerSecond.ifPresent(
          it -> changes.add("is now limited to " + Bytes.text(it) + "/s per broker"));
      options.ifPresent(it -> changes.add("now copies " + it.selectionText()));
      var changed =
          admin.call(
              new AlterMirror(target.name, from, rate.bytesPerSecond, Optional.empty(), options));
      target.print(changed, "mirror " + target.name + " " + String.join(" and ", changes));
      return 0;
    }
  }
}
