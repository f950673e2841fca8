package io.nexus.cli.advice;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a test that provokes a condition, follows the printed advice, and checks that the
 * condition ends. {@link AdviceInventoryTest} requires such a test for each printed command that changes something.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface FollowsAdvice {
    /** The class that prints each command, and its subcommand, as in "CapacityAlerts: pool update". */
    String[] value();
}
