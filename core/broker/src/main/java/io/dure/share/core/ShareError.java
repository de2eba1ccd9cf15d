package io.dure.share.core;

import io.dure.wire.WireError;

/** The reason why an operation on a share-partition failed, as reported to the client. */
public record ShareError(WireError error, String message) {}
