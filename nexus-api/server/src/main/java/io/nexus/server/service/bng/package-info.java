/** Shows the BNGs that have RADIUS sessions, and warns about those whose accounting does not arrive. */
@NullMarked
package io.nexus.server.service.bng;

import org.jspecify.annotations.NullMarked;
