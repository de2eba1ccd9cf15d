package io.dure.doctor;

/** The templates of a finding in one language. */
record FindingText(String description, String remedy) {}
