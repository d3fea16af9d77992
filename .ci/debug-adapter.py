"""Starts the workbook's launch configuration in lldb-dap, as VS Code would.

Usage: debug-adapter.py FILE LINE EXPRESSION

Sets a breakpoint before the program starts. Prints the expression and the names of the local
variables at every stop, and then the number of stops.
"""
import json
import os
import subprocess
import sys

path, line, expression = sys.argv[1:]
adapter = subprocess.Popen(["lldb-dap"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
inbox = []
sent = 0


def send(command, **arguments):
    global sent
    sent += 1
    message = {"seq": sent, "type": "request", "command": command, "arguments": arguments}
    body = json.dumps(message).encode()
    adapter.stdin.write(b"Content-Length: %d\r\n\r\n%s" % (len(body), body))
    adapter.stdin.flush()
    return sent


def wait(matches):
    while True:
        for message in inbox:
            if matches(message):
                inbox.remove(message)
                return message
        header = adapter.stdout.readline()
        if not header:
            sys.exit("lldb-dap exited")
        adapter.stdout.readline()
        message = json.loads(adapter.stdout.read(int(header.split(b":")[1])))
        if message.get("success") is False:
            sys.exit(f"lldb-dap rejected a request: {message}")
        if message.get("event") == "output":
            print(message["body"]["output"], end="")
        inbox.append(message)


def call(command, **arguments):
    number = send(command, **arguments)
    return wait(lambda message: message.get("request_seq") == number).get("body")


def event(*names):
    return wait(lambda message: message.get("event") in names)


with open(".vscode/launch.json", encoding="utf-8") as file:
    text = file.read().replace("${workspaceFolder}", os.getcwd())
call("initialize", adapterID="lldb-dap", linesStartAt1=True, pathFormat="path")
send("launch", **json.loads(text)["configurations"][0])
event("initialized")
call("setBreakpoints", source={"path": os.path.abspath(path)}, breakpoints=[{"line": int(line)}])
call("configurationDone")
stops = 0
while (stop := event("stopped", "exited"))["event"] == "stopped":
    stops += 1
    thread = stop["body"]["threadId"]
    frame = call("stackTrace", threadId=thread, levels=1)["stackFrames"][0]
    scope = call("scopes", frameId=frame["id"])["scopes"][0]
    variables = call("variables", variablesReference=scope["variablesReference"])["variables"]
    value = call("evaluate", expression=expression, frameId=frame["id"], context="watch")["result"]
    print(f"stopped at line {frame['line']}: {expression} = {value}")
    print("locals:", *(variable["name"] for variable in variables))
    call("continue", threadId=thread)
print(f"stops: {stops}, exit code: {stop['body']['exitCode']}")
send("disconnect")
adapter.stdin.close()
adapter.wait()
