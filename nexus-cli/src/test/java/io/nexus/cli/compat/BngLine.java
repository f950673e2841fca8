package io.nexus.cli.compat;

/** An access line that builds RADIUS requests for a {@link Caller}. Both numbers have one digit. */
record BngLine(String user, int bng, int number) {
    String login(String session) {
        return "POST /api/v1/radius/access {" + attributes(session) + "}";
    }

    /** Returns a login to which the AAA server has assigned a static address. */
    String login(String session, String address) {
        return "POST /api/v1/radius/access {" + attributes(session) + ",\"reply:Framed-IP-Address\":\"" + address
                + "\"}";
    }

    /** Returns the Accounting-On of the line's BNG. */
    String accountingOn() {
        return accounting(
                "Accounting-On",
                "\"Acct-Delay-Time\":0,\"NAS-Identifier\":\"bng-%1$d\",\"NAS-IP-Address\":\"192.0.2.%1$d\""
                        .formatted(bng));
    }

    String report(String type, String session) {
        return accounting(type, attributes(session));
    }

    String report(String type, String session, String address) {
        return accounting(type, attributes(session) + ",\"Framed-IP-Address\":\"" + address + "\"");
    }

    private static String accounting(String type, String attributes) {
        return "POST /api/v1/radius/accounting {\"Acct-Status-Type\":\"" + type + "\"," + attributes + "}";
    }

    private String attributes(String session) {
        return """
                "User-Name":"%1$s","Acct-Session-Id":"%2$s","NAS-Identifier":"bng-%4$d","NAS-IP-Address":"192.0.2.%4$d",\
                "Calling-Station-Id":"02:00:00:00:01:0%3$d","NAS-Port":%3$d,"NAS-Port-Id":"1/1/%3$d",\
                "ADSL-Agent-Circuit-Id":"olt-1/%3$d","ADSL-Agent-Remote-Id":"home-%3$d\"""".formatted(user, session, number, bng);
    }
}
