// The calls that not every processor has. arm64 has none of them.
#pragma once

#define OLDER_CALLS(OLDER)
#define OWN_RULES
