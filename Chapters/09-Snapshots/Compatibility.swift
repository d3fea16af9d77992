// You don't need to read this file. It keeps code and data from earlier releases working.
