package io.dure.group;

import io.dure.codec.Blob;

/** An assignor that a member supports (for example "range"), with the member's metadata for it. */
public record Protocol(String name, Blob metadata) {}
