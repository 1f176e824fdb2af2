package time

// A node has no /usr/share/zoneinfo, unless its disk does.
import _ "time/tzdata"
