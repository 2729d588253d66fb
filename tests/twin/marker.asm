; The boot sector of the drift test. It increments a marker on its disk, and prints one line of four characters: the
; marker, a byte that it never writes, and the first bytes of its second disk and its CD. A '-' is a failed read.
SERIAL      equ 0x3f8
BUFFER      equ 0x8000
READ        equ 0x4200
WRITE       equ 0x4300

%macro transfer 3               ; operation, drive, sector
        mov ax, %1
        mov dl, %2
        mov word [sector], %3
        call disk
%endmacro

        org 0x7c00
        xor ax, ax
        mov ds, ax
        transfer READ, 0x80, 1
        inc byte [BUFFER]
        transfer WRITE, 0x80, 1
        call print
        transfer READ, 0x80, 1024
        call print
        transfer READ, 0x81, 0
        call print
        transfer READ, 0xe0, 0  ; a CD's first command reports the change of its medium
        transfer READ, 0xe0, 0
        call print
        mov byte [BUFFER], 10
        call print
        mov al, 0x30            ; the PIT counts down once, so an idle guest costs no CPU time
        out 0x43, al
        out 0x40, al
        out 0x40, al
        cli
        hlt

disk:   mov word [count], 1
        mov si, packet
        int 0x13
        jnc .done
        mov byte [BUFFER], '-'
.done:  ret

print:  mov al, [BUFFER]
        mov dx, SERIAL
        out dx, al
        ret

packet: dw 16
count:  dw 1, BUFFER, 0
sector: dq 0

        times 510 - ($ - $$) db 0
        dw 0xaa55
        db '0'
        times 1024 * 512 - ($ - $$) db 0
        db 'a'
        times 2048 * 512 - ($ - $$) db 0
