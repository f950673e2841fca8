package io.nexus.statemachine.command;

import io.nexus.statemachine.command.Command.AdoptPools;

/**
 * One page of an {@link AdoptPools} that is too large for one command. The pages take effect together when the last one
 * is applied. A duplicate is accepted while the catalogue still has the page. A page is rejected with
 * SEGMENT_RECOVERING if another recovery has started to send pages meanwhile.
 *
 * @param recovery a number that identifies the recovery attempt
 * @param page the page number, starting at 1; pages must arrive in order
 * @param pages the total number of pages
 */
public record PoolsPage(long recovery, int page, int pages, AdoptPools part) implements Command.Extension {
    public PoolsPage {
        if (page < 1 || page > pages) {
            throw new IllegalArgumentException("Page " + page + " is outside the range 1 to " + pages);
        }
    }
}
