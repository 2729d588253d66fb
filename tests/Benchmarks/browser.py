"""The page in Chromium, driven through the pipes of its DevTools protocol."""
import json
import os
import subprocess

AWAIT = """const until = selector => new Promise(resolve => {
  const look = () => document.querySelector(selector) ? resolve(document.querySelector(selector)) : setTimeout(look, 2);
  look();
});
const painted = () => until('main[aria-busy=false]')
  .then(() => new Promise(resolve => requestAnimationFrame(() => setTimeout(resolve))));"""


class Browser:
    def __init__(self, profile):
        (their_input, to_them), (from_them, their_output) = os.pipe(), os.pipe()
        # Chromium reads descriptor 3, and writes 4.
        script = "exec chromium \"$@\" 3<&0 4>&1 </dev/null >/dev/null 2>&1"
        options = "--headless --no-sandbox --ignore-certificate-errors --remote-debugging-pipe".split()
        self.process = subprocess.Popen(
            ["sh", "-c", script, "-", *options, f"--user-data-dir={profile}"], stdin=their_input, stdout=their_output)
        os.close(their_input)
        os.close(their_output)
        self.pipes, self.unread, self.session = (from_them, to_them), b"", {}

    def __enter__(self):
        return self

    def __exit__(self, *_):
        os.close(self.pipes[1])
        self.process.wait()

    def sign_in(self, address, name, password):
        target = self.call("Target.createTarget", url="about:blank")["targetId"]
        self.session = self.call("Target.attachToTarget", targetId=target, flatten=True)
        self.call("Page.navigate", url=address)
        self.run(f"""(await until('#name')).value = {json.dumps(name)};
            (await until('#password')).value = {json.dumps(password)};
            (await until('#sign-in')).click();
            await painted();""")

    def open(self, view):
        """Returns when the view has its data, and is painted."""
        self.run(f"""const changed = new Promise(resolve => addEventListener('hashchange', resolve, {{ once: true }}));
            location.hash = '#/{view}';
            await changed;
            await painted();""")

    def run(self, script):
        result = self.call("Runtime.evaluate", expression=f"(async () => {{ {AWAIT} {script} }})()", awaitPromise=True)
        if "exceptionDetails" in result:
            raise RuntimeError(result["exceptionDetails"])

    def call(self, method, **parameters):
        request = {"id": 1, "method": method, "params": parameters, **self.session}
        os.write(self.pipes[1], json.dumps(request).encode() + b"\0")
        while "id" not in (message := self.receive()):
            pass
        if "error" in message:
            raise RuntimeError(message["error"])
        return message["result"]

    def receive(self):
        while b"\0" not in self.unread:
            if not (chunk := os.read(self.pipes[0], 65536)):
                raise RuntimeError("Chromium has exited")
            self.unread += chunk
        message, _, self.unread = self.unread.partition(b"\0")
        return json.loads(message)
