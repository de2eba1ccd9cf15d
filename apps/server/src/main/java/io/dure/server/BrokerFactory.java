package io.dure.server;

import io.dure.backup.BackupFeature;
import io.dure.backup.store.BackupSettings;
import io.dure.base.Rng;
import io.dure.broker.ApiHandlers;
import io.dure.broker.BrokerAssembly;
import io.dure.broker.BrokerEnvironment;
import io.dure.broker.BrokerFeature;
import io.dure.broker.BrokerServices;
import io.dure.broker.NodeCluster;
import io.dure.broker.request.Audit;
import io.dure.broker.request.CertificateAuthorities;
import io.dure.broker.request.DataVolume;
import io.dure.broker.request.JoinTokens;
import io.dure.broker.request.TlsStores;
import io.dure.memory.Budget;
import io.dure.mirror.MirrorFeature;
import io.dure.mirror.link.SourceLinks;
import io.dure.registry.RegistryFeature;
import io.dure.rpc.NodeStatus;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.storage.FileDisk;
import io.dure.server.config.Config;
import io.dure.share.ShareFeature;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/** Assembles the broker of this process, with real files, threads and connections. */
final class BrokerFactory {
  private BrokerFactory() {}

  /**
   * @param audit records operations that may lose records
   * @param home the event loop that owns broker-wide state
   */
  static BrokerAssembly create(
      Config config,
      FileDisk disk,
      NodeCluster cluster,
      Rng rng,
      Loop home,
      Audit audit,
      Supplier<NodeStatus> status,
      Optional<JoinTokens> joinTokens,
      TlsStores tlsStores,
      CertificateAuthorities authorities) {
    var environment =
        new BrokerEnvironment(
            volume(disk),
            new LogbackLoggers(),
            audit,
            status,
            joinTokens,
            authorities,
            tlsStores,
            rng,
            ValidationThreadsFactory.create(cluster.clock()),
            home,
            Executors.newVirtualThreadPerTaskExecutor());
    return BrokerAssembly.of(
        cluster,
        config.startupSettings(),
        environment,
        (broker, handlers) -> features(broker, handlers, config, disk));
  }

  private static List<BrokerFeature> features(
      BrokerServices broker, ApiHandlers handlers, Config config, FileDisk disk) {
    var links =
        new SourceLinks(
            broker.memory().of(Budget.MIRROR_BUFFERS),
            SourceLinks.maxResponseBytes(Runtime.getRuntime().maxMemory()));
    return List.of(
        new ShareFeature(broker, handlers),
        new RegistryFeature(broker, handlers),
        new MirrorFeature(broker, handlers, links),
        new BackupFeature(
            broker, handlers, new BackupSettings(config::getOrDefault), disk.directory()));
  }

  private static DataVolume volume(FileDisk disk) {
    return new DataVolume() {
      @Override
      public String path() {
        return disk.path();
      }

      @Override
      public long totalBytes() {
        return disk.totalBytes();
      }

      @Override
      public long usableBytes() {
        return disk.usableBytes();
      }
    };
  }
}
