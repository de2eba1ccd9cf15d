package io.dure.broker;

import io.dure.base.Rng;
import io.dure.broker.produce.ValidationThreads;
import io.dure.broker.request.Audit;
import io.dure.broker.request.CertificateAuthorities;
import io.dure.broker.request.DataVolume;
import io.dure.broker.request.JoinTokens;
import io.dure.broker.request.Loggers;
import io.dure.broker.request.TlsStores;
import io.dure.rpc.NodeStatus;
import io.dure.runtime.loop.Loop;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The files, threads and credentials that a process provides to its handlers and features. The
 * simulator replaces them. {@link BrokerServices} describes the components.
 */
public record BrokerEnvironment(
    DataVolume volume,
    Loggers loggers,
    Audit audit,
    Supplier<NodeStatus> status,
    Optional<JoinTokens> joinTokens,
    CertificateAuthorities authorities,
    TlsStores tlsStores,
    Rng rng,
    ValidationThreads validation,
    Loop home,
    Executor blocking) {}
