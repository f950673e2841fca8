package io.nexus.statemachine.model;

/**
 * A validation error in one field of a request. Callers show it as {@code field: message}.
 *
 * @param field the field's name in the API
 * @param message the error, in lower case and without the field's name
 */
public record FieldProblem(String field, String message) {}
