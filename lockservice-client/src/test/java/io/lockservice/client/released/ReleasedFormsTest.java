package io.lockservice.client.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockservice.client.transport.channel.ChannelSettings;
import org.junit.jupiter.api.Test;

/** Methods that only programs of the first release call. */
class ReleasedFormsTest {
    @Test
    void channelSettingsKeepAHeaderAsItIs() {
        assertEquals("Basic YTpi", new ChannelSettings(1, 2, 3, "Basic YTpi").authorization());
        assertEquals(new ChannelSettings(1, 2, 3, "Basic YTpi"), new ChannelSettings(1, 2, 3, "Basic YTpi"));
        assertNull(new ChannelSettings(1, 2, 3, null).authorization());
    }
}
